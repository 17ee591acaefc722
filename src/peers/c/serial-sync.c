// For LD_PRELOAD: each process has a disk that makes 1,000 syncs a second, one after the other. It is slow
// only while the file in SLOW_WHILE exists, so that the nodes can warm up at full speed.
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { SECOND = 1000000000, SYNC = SECOND / 1000 };

static pthread_mutex_t queue = PTHREAD_MUTEX_INITIALIZER;
static int64_t idle_at;

static int in_turn(long call, int file) {
    const char *flag = getenv("SLOW_WHILE");
    if (flag && access(flag, F_OK) != 0) return syscall(call, file);

    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t now = (int64_t) time.tv_sec * SECOND + time.tv_nsec;
    pthread_mutex_lock(&queue);
    int64_t due = idle_at = (idle_at > now ? idle_at : now) + SYNC;
    pthread_mutex_unlock(&queue);

    int result = syscall(call, file);
    time = (struct timespec) {due / SECOND, due % SECOND};
    while (result == 0 && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {}
    return result;
}

int fsync(int file) {
    return in_turn(SYS_fsync, file);
}

int fdatasync(int file) {
    return in_turn(SYS_fdatasync, file);
}
