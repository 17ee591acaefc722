// For LD_PRELOAD: every sync is carried out, and returns no sooner than a slower disk would let it.
#define _GNU_SOURCE
#include "delays.h"
#include <errno.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

static const volatile struct delays *delays;

__attribute__((constructor)) static void start(void) {
    delays = map_delays();
}

static int slowly(long call, long first, long second, long third) {
    int64_t micros = delays->sync, due = nanos() + micros * 1000;
    int result = syscall(call, first, second, third);
    if (result == 0 && micros > 0) {
        struct timespec end = {due / SECOND, due % SECOND};
        prctl(PR_SET_TIMERSLACK, 1);
        while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) {}
        prctl(PR_SET_TIMERSLACK, 0);
    }
    return result;
}

int fsync(int file) {
    return slowly(SYS_fsync, file, 0, 0);
}

int fdatasync(int file) {
    return slowly(SYS_fdatasync, file, 0, 0);
}

int msync(void *address, size_t length, int flags) {
    return slowly(SYS_msync, (long) address, length, flags);
}
