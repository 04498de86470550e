# shellcheck shell=bash
# A Redis server with its default settings.
REDIS_VERSION=8.8.0

server() { exec "$TOOLS/redis-server/bin/redis-server" --bind 127.0.0.1 --port "$PORT" --dir "$DATA"; }

is_ready() { [ "$("$TOOLS/redis-server/bin/redis-cli" -p "$PORT" ping)" = PONG ]; }
