// The system calls that the plugin needs and QuickJS lacks, as functions of the global object `system`. Only an ADD that has to
// wait uses them. Their types are in packages/cni/src/quickjs/modules.d.ts.

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "quickjs.h"

/** Creates a named pipe and returns its descriptor, or -1. It is open for writing too, so it never reports an end of file. */
static JSValue open_fifo(JSContext *context, JSValueConst self, int count, JSValueConst *args) {
  const char *path = JS_ToCString(context, args[0]);
  if (!path) return JS_EXCEPTION;
  int fd = mkfifo(path, 0600) == 0 ? open(path, O_RDWR | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC) : -1;
  JS_FreeCString(context, path);
  return JS_NewInt32(context, fd);
}

/** Sleeps until the descriptor has input or the milliseconds have passed, and discards the input. */
static JSValue await_input(JSContext *context, JSValueConst self, int count, JSValueConst *args) {
  struct pollfd watched = {.events = POLLIN};
  int ms;
  if (JS_ToInt32(context, &watched.fd, args[0]) || JS_ToInt32(context, &ms, args[1])) return JS_EXCEPTION;
  char input[256];
  int has_input = poll(&watched, 1, ms < 0 ? 0 : ms) > 0 && read(watched.fd, input, sizeof input) > 0;
  return JS_NewBool(context, has_input);
}

/** True if a process listens on this Unix socket. The kernel answers, so the process need not get any CPU time. */
static JSValue is_listening(JSContext *context, JSValueConst self, int count, JSValueConst *args) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  size_t length;
  const char *path = JS_ToCStringLen(context, &length, args[0]);
  if (!path) return JS_EXCEPTION;
  int fits = length < sizeof address.sun_path;
  if (fits) memcpy(address.sun_path, path, length);
  JS_FreeCString(context, path);
  int fd = fits ? socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0) : -1;
  if (fd < 0) return JS_FALSE;
  // EAGAIN: its queue of connections is full.
  int listens = connect(fd, (struct sockaddr *)&address, sizeof address) == 0 || errno == EAGAIN;
  close(fd);
  return JS_NewBool(context, listens);
}

static const JSCFunctionListEntry functions[] = {
    JS_CFUNC_DEF("openFifo", 1, open_fifo),
    JS_CFUNC_DEF("awaitInput", 2, await_input),
    JS_CFUNC_DEF("isListening", 1, is_listening),
};

void add_system(JSContext *context) {
  JSValue global = JS_GetGlobalObject(context), system = JS_NewObject(context);
  JS_SetPropertyFunctionList(context, system, functions, sizeof functions / sizeof *functions);
  JS_SetPropertyStr(context, global, "system", system);
  JS_FreeValue(context, global);
}
