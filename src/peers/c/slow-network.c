// Hands each packet that is routed to the device "slow" back to the kernel after a delay. Not every kernel has netem.
#define _GNU_SOURCE
#include "delays.h"
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/queue.h>

// Each packet begins with a virtio header, which saves the kernel from computing checksums, as on loopback.
enum { HEADER = 10, LAST_BYTE_OF_DESTINATION = HEADER + 19, LARGEST = HEADER + 65536 };

struct packet {
    TAILQ_ENTRY(packet) link;
    int64_t due;
    ssize_t size;
    unsigned char bytes[];
};

// Sorted by the time at which they are due. TCP's windows limit their number.
static TAILQ_HEAD(packets, packet) waiting = TAILQ_HEAD_INITIALIZER(waiting);

static void receive(int device, const volatile struct delays *delays) {
    static unsigned char bytes[LARGEST];
    for (ssize_t size; (size = read(device, bytes, LARGEST)) > LAST_BYTE_OF_DESTINATION;) {
        struct packet *packet = malloc(sizeof *packet + size), *before = TAILQ_LAST(&waiting, packets);
        if (!packet) fail("malloc");
        packet->due = nanos() + (int64_t) delays->packet_to[bytes[LAST_BYTE_OF_DESTINATION]] * 1000;
        packet->size = size;
        memcpy(packet->bytes, bytes, size);
        while (before && before->due > packet->due) before = TAILQ_PREV(before, packets, link);
        if (before) TAILQ_INSERT_AFTER(&waiting, before, packet, link);
        else TAILQ_INSERT_HEAD(&waiting, packet, link);
    }
}

// Returns the nanoseconds until the next packet is due.
static int64_t send_due(int device) {
    for (struct packet *packet; (packet = TAILQ_FIRST(&waiting));) {
        int64_t left = packet->due - nanos();
        if (left > 0) return left;
        if (write(device, packet->bytes, packet->size) < 0) fail("write");
        TAILQ_REMOVE(&waiting, packet, link);
        free(packet);
    }
    return SECOND;
}

int main(void) {
    const volatile struct delays *delays = map_delays();
    struct ifreq request = {.ifr_name = "slow", .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
    struct pollfd device = {open("/dev/net/tun", O_RDWR | O_NONBLOCK), POLLIN, 0};
    if (device.fd < 0 || ioctl(device.fd, TUNSETIFF, &request) || ioctl(device.fd, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4))
        fail("/dev/net/tun");
    prctl(PR_SET_TIMERSLACK, 1);
    puts("= ready");
    fflush(stdout);
    for (;;) {
        int64_t left = send_due(device.fd);
        struct timespec pause = {left / SECOND, left % SECOND};
        if (ppoll(&device, 1, &pause, NULL) > 0) receive(device.fd, delays);
    }
}
