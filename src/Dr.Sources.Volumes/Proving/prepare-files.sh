# shellcheck shell=sh
# Prepares restored files for their check. They are untrusted, and are in the folder's directories data, 1, 2, and so on.
# $1: the folder
# $2: the id of the user and the group that get the files; empty to keep the owner
# Further parameters name the directories 1, 2, ... in data, where each is linked.
# Prints the links that data had.
folder=$1 owner=$2
shift 2

cd "$folder" || exit 1
chmod -R u+rwX,go= . || exit 1
find data -type l -printf '%P\n'

# Only files and directories remain, so that nothing leads out of the folder.
find . ! -type f ! -type d -delete || exit 1

number=0
for name; do
  number=$((number + 1))
  rm -rf "data/$name" || exit 1
  (
    umask 077
    mkdir -p "$(dirname "data/$name")"
  ) || exit 1
  ln -s "$PWD/$number" "data/$name" || exit 1
done

if [ -n "$owner" ]; then
  chown -hR "$owner:$owner" .
fi
