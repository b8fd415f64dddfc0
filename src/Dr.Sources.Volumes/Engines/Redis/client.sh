# shellcheck shell=sh
# Runs in the container of a server. Sends it commands, and prints the replies. The exit code 127 means that the image has no client.
# $commands: one on each line
# $socket, or $address and $port: where the server listens
# $tls: set if that port needs TLS. $certificate and $key are then the files with which the client identifies itself, if there are any.
# $user: not set for the default user. The client reads the password from $REDISCLI_AUTH.
# shellcheck disable=SC2154 # Dr sets the variables
client=$(command -v valkey-cli || command -v redis-cli) || exit 127

if [ -n "$socket" ]; then
  set -- -s "$socket"
else
  set -- -h "$address" -p "$port"
fi

# The kernel has shown that the port belongs to the server, so its certificate needs no check.
if [ -n "$tls" ]; then
  set -- "$@" --tls --insecure ${certificate:+--cert "$certificate" --key "$key"}
fi

printf '%s\n' "$commands" | "$client" "$@" ${user:+--user "$user"} --raw
