// Lets chosen file calls of a process fail with EIO; see diskfaults.FailingCalls. Load it with LD_PRELOAD, on Linux 5.19 or later.
//
// The kernel hands each file call to a thread of this library (seccomp's user notification), so it sees the calls of the JVM,
// of the native LevelDB and of the foreign function interface alike. That thread begins before the filter, and is free of it.
#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define PATH 4096
#define CALL(name, kind, argument) {SYS_##name, #name, kind, argument}

// From Linux 6.6 on, a caller and the thread of this library can take turns on one CPU. Older headers lack the names.
#define SET_FLAGS SECCOMP_IOW(4, __u64)
#define SYNC_WAKE_UP 1UL

// How an argument names the file. AT is a descriptor and a path, either of which may name it.
enum kind { NAME, DESCRIPTOR, AT, ADDRESS };

static const struct call {
  int number;
  const char *name;
  enum kind kind;
  int argument;
} CALLS[] = {
    CALL(openat, AT, 0), CALL(newfstatat, AT, 0), CALL(statx, AT, 0), CALL(faccessat, AT, 0), CALL(faccessat2, AT, 0),
    CALL(mkdirat, AT, 0), CALL(unlinkat, AT, 0), CALL(renameat, AT, 0), CALL(renameat2, AT, 0), CALL(linkat, AT, 0),
    CALL(fchmodat, AT, 0), CALL(readlinkat, AT, 0), CALL(statfs, NAME, 0), CALL(read, DESCRIPTOR, 0),
    CALL(pread64, DESCRIPTOR, 0), CALL(write, DESCRIPTOR, 0), CALL(pwrite64, DESCRIPTOR, 0), CALL(writev, DESCRIPTOR, 0),
    CALL(fstat, DESCRIPTOR, 0), CALL(getdents64, DESCRIPTOR, 0), CALL(fsync, DESCRIPTOR, 0), CALL(fdatasync, DESCRIPTOR, 0),
    CALL(ftruncate, DESCRIPTOR, 0), CALL(fallocate, DESCRIPTOR, 0), CALL(fcntl, DESCRIPTOR, 0), CALL(mmap, DESCRIPTOR, 4),
    CALL(msync, ADDRESS, 0),
#ifdef SYS_open
    CALL(open, NAME, 0), CALL(stat, NAME, 0), CALL(lstat, NAME, 0), CALL(access, NAME, 0), CALL(mkdir, NAME, 0),
    CALL(rmdir, NAME, 0), CALL(unlink, NAME, 0), CALL(rename, NAME, 0), CALL(link, NAME, 0), CALL(chmod, NAME, 0),
    CALL(readlink, NAME, 0),
#endif
};

#define COUNT (sizeof CALLS / sizeof *CALLS)

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static sem_t listening;
static int listener = -1;

// Guarded by the lock. No call fails while the directory is empty.
static char directory[PATH], chosen[2 * PATH], failed[2 * PATH], seen[1 << 22];
static size_t seen_length;
static long remaining;
static int lasts;
static pid_t exempt;

static void path_of_descriptor(long descriptor, char *path) {
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", (int)descriptor);
  ssize_t length = readlink(link, path, PATH - 1);
  path[length < 0 ? 0 : length] = 0;
}

// It allocates no memory, because the caller may hold the lock of the allocator.
static void path_of_address(unsigned long address, char *path) {
  static char maps[1 << 22];
  size_t length = 0;
  int file = open("/proc/self/maps", O_RDONLY);
  for (ssize_t part; (part = read(file, maps + length, sizeof maps - 1 - length)) > 0;) length += part;
  close(file);
  maps[length] = 0;
  for (char *rest = maps, *line; (line = strsep(&rest, "\n")) && *line;) {
    unsigned long from = strtoul(line, &line, 16), to = strtoul(line + 1, &line, 16);
    if (from <= address && address < to && strchr(line, '/')) snprintf(path, PATH, "%s", strchr(line, '/'));
  }
}

static void path_of(const struct call *call, const __u64 *arguments, char *path) {
  const char *name = (const char *)arguments[call->kind == AT];
  path[0] = 0;
  if (call->kind == ADDRESS) {
    path_of_address(arguments[0], path);
  } else if (call->kind == NAME || (call->kind == AT && name && name[0] == '/')) {
    snprintf(path, PATH, "%s", name ? name : "");
  } else if ((int)arguments[call->argument] >= 0) {
    path_of_descriptor(arguments[call->argument], path);
  }
}

// The call and its file, with N for each number, as in diskfaults.Fault.
static void describe(const struct call *call, const char *file, char *text) {
  text += sprintf(text, "%s .", call->name);
  for (; *file; file++) {
    if (!isdigit(*file)) *text++ = *file;
    else if (!isdigit(file[1])) *text++ = 'N';
  }
  *text = 0;
}

static int fails(const struct seccomp_notif *request) {
  char path[PATH], text[2 * PATH];
  const struct call *call = CALLS;
  while (call->number != request->data.nr) call++;
  // A child process has the filter too, but its own memory.
  if (!directory[0] || (pid_t)request->pid == exempt || syscall(SYS_tgkill, getpid(), request->pid, 0)) return 0;
  path_of(call, request->data.args, path);
  if (strncmp(path, directory, strlen(directory))) return 0;
  if (failed[0]) return lasts;
  describe(call, path + strlen(directory), text);
  if (seen_length + strlen(text) + 2 < sizeof seen) seen_length += sprintf(seen + seen_length, "%s\n", text);
  if (strcmp(text, chosen) || remaining-- > 0) return 0;
  snprintf(failed, sizeof failed, "%s %s", call->name, path + strlen(directory));
  return 1;
}

static void *supervise(void *unused) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
  sem_wait(&listening);
  while (listener >= 0) {
    struct seccomp_notif request = {0};
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request)) continue;
    pthread_mutex_lock(&lock);
    int error = fails(&request) ? -EIO : 0;
    pthread_mutex_unlock(&lock);
    struct seccomp_notif_resp response = {.id = request.id, .error = error, .flags = error ? 0 : SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
  return unused;
}

__attribute__((constructor)) static void install(void) {
  struct sock_filter code[COUNT + 3] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr))};
  for (size_t i = 0; i < COUNT; i++) code[i + 1] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CALLS[i].number, COUNT - i, 0);
  code[COUNT + 1] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  code[COUNT + 2] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
  struct sock_fprog program = {COUNT + 3, code};
  pthread_t thread;
  unsetenv("LD_PRELOAD");
  sem_init(&listening, 0, 0);
  pthread_create(&thread, NULL, supervise, NULL);
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &program);
  ioctl(listener, SET_FLAGS, SYNC_WAKE_UP);
  sem_post(&listening);
}

// Lets the described call below a directory fail after so many others with that description, and if `for_good` all later file
// calls too. The calls of this thread do not count. Returns 0 if the kernel does not allow it.
int failing_calls_begin(const char *below, const char *description, long after, int for_good) {
  pthread_mutex_lock(&lock);
  snprintf(directory, sizeof directory, "%s", below);
  snprintf(chosen, sizeof chosen, "%s", description);
  failed[0] = 0, seen[0] = 0, seen_length = 0, remaining = after, lasts = for_good, exempt = gettid();
  pthread_mutex_unlock(&lock);
  return listener >= 0;
}

// Returns the first call that has failed, with its file; empty if none has. With `ends`, no more calls fail.
const char *failing_calls_first(int ends) {
  pthread_mutex_lock(&lock);
  if (ends) directory[0] = 0;
  pthread_mutex_unlock(&lock);
  return failed;
}

// Returns the descriptions of the calls up to the first that has failed, one a line. To be called when no more calls fail.
const char *failing_calls_seen(void) { return seen; }

// The native LevelDB sleeps for seconds before it retries a compaction.
int usleep(useconds_t microseconds) {
  struct timespec pause = {0, 1000 * (microseconds < 1000 ? microseconds : 1000)};
  return nanosleep(&pause, NULL);
}
