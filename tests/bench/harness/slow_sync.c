// A library for LD_PRELOAD that delays each sync, like a disk behind a network. The delay in
// microseconds is the size of the file $SLOW_SYNC_FILE, so it can change while the servers run.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *delay_path;
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);

__attribute__((constructor)) static void load(void) {
  const char *path = getenv("SLOW_SYNC_FILE");
  // PostgreSQL overwrites the memory of its environment with the title of the process.
  delay_path = strdup(path == NULL ? "" : path);
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
}

// A long delay is read again after each slice, so that a disk that hangs can recover.
static void delay(void) {
  const off_t slice = 20000;
  struct stat file;
  for (off_t waited = 0; stat(delay_path, &file) == 0 && file.st_size > waited; waited += slice) {
    off_t rest = file.st_size - waited;
    usleep(rest < slice ? rest : slice);
    if (rest <= slice) return;
  }
}

int fsync(int descriptor) {
  delay();
  return real_fsync(descriptor);
}

int fdatasync(int descriptor) {
  delay();
  return real_fdatasync(descriptor);
}
