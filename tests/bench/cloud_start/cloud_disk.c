// A library for LD_PRELOAD that models a cloud's disk of 3,000 operations and 125 MB a second. A
// sync takes one operation for each run of adjacent pages that this process has written since the
// file's last sync, and a run has at most 256 KiB. Syncs share the disk. Reads come from the cache.

#define _GNU_SOURCE
#include <pthread.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { page_bytes = 4096, run_pages = 64, files_max = 256, pages_max = 1 << 20 };
static const double operation_s = 1.0 / 3000, byte_s = 1.0 / 125e6;

struct file {
  ino_t inode;
  size_t end;
  char *is_dirty;
};

static struct file files[files_max];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
/** When the disk has done all that it was given. */
static double free_at;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

/** NULL unless the descriptor is that of a regular file. */
static struct file *file_of(int descriptor) {
  struct stat status;
  if (fstat(descriptor, &status) != 0 || !S_ISREG(status.st_mode)) return NULL;
  pthread_mutex_lock(&lock);
  struct file *file = files;
  while (file->inode != 0 && file->inode != status.st_ino) {
    if (++file == files + files_max) abort();
  }
  if (file->inode == 0) *file = (struct file){status.st_ino, 0, calloc(pages_max, 1)};
  pthread_mutex_unlock(&lock);
  return file;
}

static void mark(struct file *file, off_t offset, ssize_t length) {
  if (file == NULL || length <= 0) return;
  size_t end = (offset + length + page_bytes - 1) / page_bytes;
  if (end > pages_max) abort();
  for (size_t page = offset / page_bytes; page < end; page++) file->is_dirty[page] = 1;
  if (end > file->end) file->end = end;
}

/** Queues one operation. A sync keeps at most 10 ms of work in the queue, so that others get their turn. */
static double submit(size_t pages) {
  double transfer_s = pages * page_bytes * byte_s;
  pthread_mutex_lock(&lock);
  if (free_at < now()) free_at = now();
  double done_at = free_at += transfer_s > operation_s ? transfer_s : operation_s;
  pthread_mutex_unlock(&lock);
  if (done_at - now() > 0.01) usleep(5000);
  return done_at;
}

static void write_back(struct file *file) {
  double done_at = submit(0);
  for (size_t page = 0; file != NULL && page < file->end; page++) {
    size_t run = 0;
    while (run < run_pages && file->is_dirty[page + run]) file->is_dirty[page + run++] = 0;
    if (run == 0) continue;
    done_at = submit(run);
    page += run - 1;
  }
  double left_s = done_at - now();
  if (left_s > 0) usleep(left_s * 1e6);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t length, off64_t offset) {
  ssize_t written = syscall(SYS_pwrite64, descriptor, bytes, length, offset);
  mark(file_of(descriptor), offset, written);
  return written;
}

ssize_t write(int descriptor, const void *bytes, size_t length) {
  ssize_t written = syscall(SYS_write, descriptor, bytes, length);
  struct file *file = written > 0 ? file_of(descriptor) : NULL;
  if (file != NULL) mark(file, lseek(descriptor, 0, SEEK_CUR) - written, written);
  return written;
}

int fsync(int descriptor) {
  write_back(file_of(descriptor));
  return 0;
}

int fdatasync(int descriptor) { return fsync(descriptor); }
