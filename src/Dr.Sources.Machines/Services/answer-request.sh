# shellcheck shell=sh
# Serves one connection to a stand-in for a backend: echoes an HTTP request, or the messages of a WebSocket.
# open-stand-ins.sh installs this file, and systemd runs it for each connection.
#
# Parameters: $1  the folder with the files `word` (the token of this host) and `accept` (the Sec-WebSocket-Accept)
# Input:      the request
# Prints:     the response
# Exit codes: 0, unless the response cannot be written

# Lengths are counted in bytes.
LC_ALL=C
folder=$1
cr=$(printf '\r')
newline='
'
word=$(cat "$folder/word")
accept=$(cat "$folder/accept")

# The headers are read line by line, so that the data after them is left for the frame reader.
headers=
upgrade=
IFS= read -r request || exit 0
while IFS= read -r line; do
  line=${line%"$cr"}
  if [ -z "$line" ]; then
    break
  fi
  headers=$headers$newline$line
  case "$line" in
    [Uu]pgrade:*[Ww]eb[Ss]ocket*) upgrade=yes ;;
  esac
done

if [ -n "$upgrade" ]; then
  printf 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n' "$accept"
  # A frame from Dr has 6 bytes of header and mask, and 16 bytes of text. The reply is a text frame with those bytes.
  while
    text=$(head -c 22 | tail -c 16)
    [ ${#text} -eq 16 ]
  do
    printf '\201\020%s' "$text"
  done
  exit 0
fi

body="dr-echo $word$newline${request%"$cr"}$headers"
printf 'HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s' "${#body}" "$body"
