// For LD_PRELOAD: a sync of the redo log reports success, and does nothing. ShardPowerCutsIT must notice that.
#define _GNU_SOURCE
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int file) {
    char link[64], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    const char *name = readlink(link, path, sizeof path - 1) > 0 ? strrchr(path, '/') : NULL;
    return name && strcmp(name, "/redo.log") == 0 ? 0 : (int) syscall(SYS_fdatasync, file);
}
