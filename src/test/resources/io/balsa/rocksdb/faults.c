/* For LD_PRELOAD. A file in the folder $FAULTS turns on the fault of its name. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <dlfcn.h>
#include <fcntl.h>

static int on(const char *fault, struct stat *file) {
  char name[4096];
  int old = errno;
  snprintf(name, sizeof name, "%s/%s", getenv("FAULTS"), fault);
  int found = stat(name, file) == 0;
  errno = old;
  return found;
}

static int fail(int error) {
  errno = error;
  return -1;
}

/* "sector" is a link to a file, whose byte in the middle cannot be read. */
static int unreadable(int fd, size_t count, off_t at) {
  struct stat file, bad;
  if (!on("sector", &bad) || fstat(fd, &file) || file.st_ino != bad.st_ino || file.st_dev != bad.st_dev) return 0;
  if (at < 0) at = lseek(fd, 0, SEEK_CUR);
  return at <= file.st_size / 2 && at + (off_t) count > file.st_size / 2;
}

/* "quota" lets no file grow beyond 64 KiB, and "full" does the same as a full disk. "broken" fails every write. */
static int refusal(int fd, size_t count, off_t at) {
  struct stat file, fault;
  if (fd <= 2 || fstat(fd, &file) || !S_ISREG(file.st_mode)) return 0;
  if (on("broken", &fault)) return EIO;
  if (at < 0) at = lseek(fd, 0, SEEK_CUR);
  if (at + (off_t) count <= 65536) return 0;
  return on("quota", &fault) ? EDQUOT : on("full", &fault) ? ENOSPC : 0;
}

ssize_t read(int fd, void *to, size_t count) {
  return unreadable(fd, count, -1) ? fail(EIO) : syscall(SYS_read, fd, to, count);
}

ssize_t pread64(int fd, void *to, size_t count, off64_t at) {
  return unreadable(fd, count, at) ? fail(EIO) : syscall(SYS_pread64, fd, to, count, at);
}

ssize_t pread(int fd, void *to, size_t count, off_t at) { return pread64(fd, to, count, at); }

ssize_t write(int fd, const void *from, size_t count) {
  int error = refusal(fd, count, -1);
  return error ? fail(error) : syscall(SYS_write, fd, from, count);
}

ssize_t pwrite64(int fd, const void *from, size_t count, off64_t at) {
  int error = refusal(fd, count, at);
  return error ? fail(error) : syscall(SYS_pwrite64, fd, from, count, at);
}

/* "hang" holds up every sync. */
static int sync_when_allowed(long call, int fd) {
  struct stat fault;
  while (on("hang", &fault)) usleep(20000);
  return syscall(call, fd);
}

int fsync(int fd) { return sync_when_allowed(SYS_fsync, fd); }

int fdatasync(int fd) { return sync_when_allowed(SYS_fdatasync, fd); }

int link(const char *from, const char *to) {
  struct stat fault;
  return on("no-links", &fault) ? fail(EPERM) : syscall(SYS_linkat, AT_FDCWD, from, AT_FDCWD, to, 0);
}

/* "no-blocks" is a quota that is used up: an empty file needs no block, but a folder does. */
int mkdir(const char *path, mode_t mode) {
  struct stat fault;
  return on("no-blocks", &fault) ? fail(EDQUOT) : syscall(SYS_mkdirat, AT_FDCWD, path, mode);
}

/* "full" also reports 512 KiB of free space. */
int statvfs64(const char *path, struct statvfs64 *space) {
  struct stat fault;
  int (*real)(const char *, struct statvfs64 *) = dlsym(RTLD_NEXT, "statvfs64");
  int result = real(path, space);
  if (on("full", &fault)) space->f_bfree = space->f_bavail = 524288 / space->f_frsize;
  return result;
}

int statvfs(const char *path, struct statvfs *space) { return statvfs64(path, (struct statvfs64 *) space); }
