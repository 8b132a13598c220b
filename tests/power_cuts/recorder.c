// A library for LD_PRELOAD that records each change to a file below $RECORDER_ROOT, and makes
// planned calls fail. recording.ts reads what it writes, and faults.ts writes its plan. A sync is
// recorded but not carried out, since only the model in disk.ts loses power.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

enum { CREATE, MAKE_FOLDER, WRITE, TRUNCATE, SYNC, RENAME, REMOVE };
enum { KILL = -1, FAULTS_MAX = 4 };

// The call that brings `calls_left` to 0 fails. A fault counts calls once those before it have struck.
typedef struct {
  int32_t operation, calls_left, error;
  char pattern[116];
} Fault;

// The head of a record. The path and the bytes follow it.
typedef struct {
  int32_t operation, owner, error, path_length, byte_count, unused;
  int64_t offset;
} Head;

typedef struct {
  int operation;
  char path[PATH_MAX];
  int64_t offset;
  const void *bytes;
  size_t byte_count;
} Call;

static const char *root;
// For canaries: write(2) does nothing to the files that match. SQLite itself uses pwrite(2).
static const char *unwritten;
static int recording, owner;
// Shared with the test and with the next process, so that a plan outlasts a restart.
static Fault *plan;
// Held from a call until its record, so that the records have the order of the calls.
static pthread_mutex_t order = PTHREAD_MUTEX_INITIALIZER;

static int open_named_by(const char *variable, int flags) {
  int descriptor = syscall(SYS_openat, AT_FDCWD, getenv(variable), flags | O_CLOEXEC);
  if (descriptor < 0) abort();
  return descriptor;
}

__attribute__((constructor)) static void load(void) {
  recording = open_named_by("RECORDER_FILE", O_WRONLY | O_APPEND);
  int descriptor = open_named_by("RECORDER_PLAN", O_RDWR);
  plan = mmap(NULL, FAULTS_MAX * sizeof(Fault), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
  close(descriptor);
  owner = atoi(getenv("RECORDER_OWNER"));
  unwritten = getenv("RECORDER_UNWRITTEN");
  root = getenv("RECORDER_ROOT");
}

// Writes the absolute path of `name` in a folder. Without a name, that is the descriptor's own.
static void resolve(char *path, int descriptor, const char *name) {
  char link[32] = "/proc/self/cwd";
  ssize_t length = 0;
  if (name == NULL || name[0] != '/') {
    if (descriptor != AT_FDCWD) snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    length = readlink(link, path, PATH_MAX - 2);
    if (length < 0) length = 0;
    if (name != NULL) path[length++] = '/';
  }
  snprintf(path + length, PATH_MAX - length, "%s", name == NULL ? "" : name);
}

// SQLite changes the index of a log through memory, and builds it again after a power cut.
static int is_recorded(const char *path) {
  if (root == NULL || strncmp(path, root, strlen(root)) != 0) return 0;
  return strchr("/", path[strlen(root)]) != NULL && fnmatch("*-shm", path, 0) != 0;
}

static void record(const Call *call, int error) {
  const char *path = call->path + strlen(root);
  Head head = {call->operation, owner, error, strlen(path), call->byte_count, 0, call->offset};
  struct iovec parts[] = {
    {&head, sizeof head},
    {(void *)path, head.path_length},
    {(void *)call->bytes, call->byte_count},
  };
  if (writev(recording, parts, 3) != sizeof head + head.path_length + head.byte_count) abort();
}

static int planned_error(const Call *call) {
  for (Fault *fault = plan; fault < plan + FAULTS_MAX; fault++) {
    if (fault->calls_left == 0) continue;
    if (fault->operation != call->operation) return 0;
    if (fnmatch(fault->pattern, call->path, FNM_EXTMATCH) != 0) return 0;
    return --fault->calls_left == 0 ? fault->error : 0;
  }
  return 0;
}

// Returns whether the call may go ahead. Then `end` must follow.
static int begin(Call *call, int descriptor, const char *name) {
  resolve(call->path, descriptor, name);
  if (!is_recorded(call->path)) return 1;
  pthread_mutex_lock(&order);
  int error = planned_error(call);
  if (error == 0) return 1;
  record(call, error);
  if (error == KILL) raise(SIGKILL);
  pthread_mutex_unlock(&order);
  errno = error;
  return 0;
}

static long end(Call *call, long result) {
  if (!is_recorded(call->path)) return result;
  int error = errno;
  if (call->operation == WRITE) call->byte_count = result;
  if (result >= 0) record(call, 0);
  pthread_mutex_unlock(&order);
  errno = error;
  return result;
}

int openat(int folder, const char *name, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  int is_new = (flags & O_CREAT) && faccessat(folder, name, F_OK, 0) != 0;
  if (!is_new && !(flags & O_TRUNC)) return syscall(SYS_openat, folder, name, flags, mode);
  Call call = {is_new ? CREATE : TRUNCATE};
  if (!begin(&call, folder, name)) return -1;
  return end(&call, syscall(SYS_openat, folder, name, flags, mode));
}

int open(const char *name, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  return openat(AT_FDCWD, name, flags, mode);
}

int mkdir(const char *name, mode_t mode) {
  Call call = {MAKE_FOLDER};
  return begin(&call, AT_FDCWD, name) ? end(&call, syscall(SYS_mkdirat, AT_FDCWD, name, mode)) : -1;
}

ssize_t write(int file, const void *bytes, size_t count) {
  struct stat status;
  if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
    return syscall(SYS_write, file, bytes, count);
  }
  Call call = {WRITE, .bytes = bytes};
  resolve(call.path, file, NULL);
  if (unwritten != NULL && fnmatch(unwritten, call.path, 0) == 0) return count;
  if (!begin(&call, file, NULL)) return -1;
  long written = syscall(SYS_write, file, bytes, count);
  if (written >= 0) call.offset = lseek(file, 0, SEEK_CUR) - written;
  return end(&call, written);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
  Call call = {WRITE, .offset = offset, .bytes = bytes};
  if (!begin(&call, file, NULL)) return -1;
  return end(&call, syscall(SYS_pwrite64, file, bytes, count, offset));
}

int ftruncate(int file, off_t length) {
  Call call = {TRUNCATE, .offset = length};
  return begin(&call, file, NULL) ? end(&call, syscall(SYS_ftruncate, file, length)) : -1;
}

int fsync(int file) {
  Call call = {SYNC};
  return begin(&call, file, NULL) ? end(&call, 0) : -1;
}

int rename(const char *from, const char *to) {
  char target[PATH_MAX];
  resolve(target, AT_FDCWD, to);
  const char *below = is_recorded(target) ? target + strlen(root) : "";
  Call call = {RENAME, .bytes = below, .byte_count = strlen(below)};
  if (!begin(&call, AT_FDCWD, from)) return -1;
  return end(&call, syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0));
}

int unlinkat(int folder, const char *name, int flags) {
  Call call = {REMOVE};
  return begin(&call, folder, name) ? end(&call, syscall(SYS_unlinkat, folder, name, flags)) : -1;
}

int unlink(const char *name) { return unlinkat(AT_FDCWD, name, 0); }
int rmdir(const char *name) { return unlinkat(AT_FDCWD, name, AT_REMOVEDIR); }

int open64(const char *, int, ...) __attribute__((alias("open")));
int openat64(int, const char *, int, ...) __attribute__((alias("openat")));
ssize_t pwrite64(int, const void *, size_t, off64_t) __attribute__((alias("pwrite")));
int ftruncate64(int, off64_t) __attribute__((alias("ftruncate")));
int fdatasync(int) __attribute__((alias("fsync")));
