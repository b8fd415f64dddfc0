// Takes the place of a cluster's program in the store, because the real one is too large to commit.
// cc -Os -s -DNAME='"etcd"' -DVERSION='"3.5.16"' -o etcd launcher.c
#include <stdio.h>
#include <unistd.h>

int main(int count, char **arguments) {
  arguments[0] = "real-" NAME;
  execvp(arguments[0], arguments);

  // The lab machine has no real program. There, `tools fetch` needs a running process that reports a version.
  if (count == 1) pause();
  puts(NAME " " VERSION);
  return 1;
}
