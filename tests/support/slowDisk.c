// A preloaded library that delays each sync of a process. See slowDisk.ts.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

// The size of a file holds the delay, so that a test changes it atomically.
static long delay_ms(void) {
  struct stat file;
  return stat(getenv("SYNC_DELAY_FILE"), &file) == 0 ? file.st_size : 0;
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int delayed(const char *name, int descriptor) {
  int tally = open(getenv("SYNC_TALLY_FILE"), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (tally >= 0) {
    write(tally, gettid() == getpid() ? "m" : "t", 1);
    close(tally);
  }
  for (long begun_ms = now_ms(); now_ms() - begun_ms < delay_ms();) usleep(20000);
  int (*real)(int) = dlsym(RTLD_NEXT, name);
  return real(descriptor);
}

int fsync(int descriptor) { return delayed("fsync", descriptor); }
int fdatasync(int descriptor) { return delayed("fdatasync", descriptor); }
