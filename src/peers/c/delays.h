// The file that DELAYS names. The class Delays changes it while the nodes run. Times are in microseconds.
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { HOSTS = 256, SECOND = 1000000000 };

struct delays {
    int32_t sync;
    int32_t packet_to[HOSTS]; // by the last byte of the address
};

static void fail(const char *what) {
    perror(what);
    exit(1);
}

static const volatile struct delays *map_delays(void) {
    const char *path = getenv("DELAYS");
    int file = open(path ? path : "", O_RDONLY);
    void *mapped = mmap(NULL, sizeof(struct delays), PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) fail("the file in DELAYS");
    close(file);
    return mapped;
}

static int64_t nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * SECOND + now.tv_nsec;
}
