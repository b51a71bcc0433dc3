/* Delays fsync and fdatasync by the milliseconds in the file that SYNC_DELAY_FILE names, while that file exists.
   Each thread waits by itself, so any number of syncs can be under way, as on a network volume. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(void) {
    const char *path = getenv("SYNC_DELAY_FILE");
    FILE *file = path ? fopen(path, "re") : NULL;
    unsigned ms = 0;
    if (!file) return;
    if (fscanf(file, "%u", &ms) == 1) usleep(ms * 1000);
    fclose(file);
}

int fsync(int descriptor) {
    delay();
    return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    delay();
    return syscall(SYS_fdatasync, descriptor);
}
