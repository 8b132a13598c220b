// A library for LD_PRELOAD that records how much of a box's journal a power cut would leave. After
// each sync of a journal file, it adds the line "GENERATION LENGTH" to the file $SYNCED_LENGTH_FILE.
// It must come before slow_sync.so, so that a delayed sync counts only once it has ended.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char prefix[] = "/journal-";
static int record = -1;
static int (*next_fsync)(int);
static int (*next_fdatasync)(int);

__attribute__((constructor)) static void load(void) {
  const char *path = getenv("SYNCED_LENGTH_FILE");
  if (path != NULL) record = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
  next_fsync = dlsym(RTLD_NEXT, "fsync");
  next_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
}

static int sync_and_record(int (*next)(int), int descriptor) {
  char link[32], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  const char *name = readlink(link, path, sizeof path - 1) < 0 ? NULL : strstr(path, prefix);
  if (name == NULL) return next(descriptor);
  // A sync covers only what was written before it began.
  long length = lseek(descriptor, 0, SEEK_CUR);
  int result = next(descriptor);
  if (result == 0) dprintf(record, "%ld %ld\n", atol(name + strlen(prefix)), length);
  return result;
}

int fsync(int descriptor) {
  return sync_and_record(next_fsync, descriptor);
}

int fdatasync(int descriptor) {
  return sync_and_record(next_fdatasync, descriptor);
}
