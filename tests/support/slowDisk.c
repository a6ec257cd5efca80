// A preloaded library that delays each sync of a process. See slowDisk.ts.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

// The size of a file holds the delay, so that a test changes it atomically.
static long delay_ms(void) {
  struct stat file;
  return stat(getenv("SYNC_DELAY_FILE"), &file) == 0 ? file.st_size : 0;
}

static int delayed(const char *name, int descriptor) {
  int tally = open(getenv("SYNC_TALLY_FILE"), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (tally >= 0) {
    write(tally, gettid() == getpid() ? "m" : "t", 1);
    close(tally);
  }
  for (long waited_ms = 0; waited_ms < delay_ms(); waited_ms += 20) usleep(20000);
  int (*real)(int) = dlsym(RTLD_NEXT, name);
  return real(descriptor);
}

int fsync(int descriptor) { return delayed("fsync", descriptor); }
int fdatasync(int descriptor) { return delayed("fdatasync", descriptor); }
