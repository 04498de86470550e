#!/bin/sh
# A RUSTC_WRAPPER that adds flags to the `page` profile alone, which stable Cargo cannot do.
#
# LLVM inlines almost every function that has a single caller, which merges rarely used code into the
# functions that startup needs. The bonus for such calls is fixed, so this multiplies the other costs by 50.
case " $* " in
  *" opt-level=z "*) exec "$@" -C "llvm-args=-inline-instr-cost=250 -inline-call-penalty=1250 -inline-threshold=250" ;;
  *) exec "$@" ;;
esac
