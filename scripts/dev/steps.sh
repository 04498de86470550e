# shellcheck shell=bash
# Announces steps and explains failures.

heading() {
  local bold='' plain=''
  if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then bold=$'\033[1m' plain=$'\033[0m'; fi
  printf '\n%s== %s%s\n' "$bold" "$*" "$plain"
}
fail() {
  trap - ERR
  printf '\n./dev: %s\n' "$*" >&2
  exit 1
}
on_error() {
  local code=$?
  trap - ERR
  printf '\n./dev: step failed: %s (exit code %s)\n' "$current_step" "$code" >&2
  printf '%s\n' "$advice" >&2
  exit "$code"
}
current_step="starting" advice="" started_at=""
trap on_error ERR

# start_step TITLE FAILURE_HINT: prints the previous step's duration and announces the next step.
start_step() {
  end_step
  current_step=$1 advice=$2 started_at=$SECONDS
  heading "$1"
}
end_step() {
  [ -z "$started_at" ] || printf -- '-- %s s\n' $((SECONDS - started_at))
  started_at=""
}
