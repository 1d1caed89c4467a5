#!/bin/sh
# Tells a test that listens what is about to happen, or has happened, and waits for the test. Usage: instant WHAT
[ -S /run/instants/socket ] || exit 0
for phase in /var/lib/rancher/drover/current/work/phase.*; do :; done
exec curl --silent --noproxy '*' --unix-socket /run/instants/socket --data-raw "$1" "http://localhost/${phase##*.}"
