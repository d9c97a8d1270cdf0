/* Preloaded into a program, this shifts the clock of the day, and no other clock, by the seconds
   that the file named by SKEP_CLOCK holds as a native long. Time namespaces cannot do it. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const volatile long *shift;

__attribute__((constructor)) static void map(void) {
  const char *path = getenv("SKEP_CLOCK");
  int file = path ? open(path, O_RDONLY) : -1;
  if (file < 0) {
    return;
  }
  void *page = mmap(0, sizeof(long), PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (page != MAP_FAILED) {
    shift = page;
  }
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  long failed = syscall(SYS_clock_gettime, clock, now);
  if (!failed && shift && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
    now->tv_sec += *shift;
  }
  return (int)failed;
}

int gettimeofday(struct timeval *now, void *zone) {
  struct timespec precise;
  (void)zone;
  if (clock_gettime(CLOCK_REALTIME, &precise)) {
    return -1;
  }
  now->tv_sec = precise.tv_sec;
  now->tv_usec = precise.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *out) {
  struct timespec precise;
  clock_gettime(CLOCK_REALTIME, &precise);
  if (out) {
    *out = precise.tv_sec;
  }
  return precise.tv_sec;
}

/* The kernel needs a deadline in its own time: one that has passed there would make a thread spin.
   Only a deadline by the clock of the day is later than 2001. */
int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *at) {
  struct timespec real = *at;
  int is_of_day = at->tv_sec > 1000000000;
  real.tv_sec -= is_of_day && shift ? *shift : 0;
  return pthread_cond_clockwait(cond, mutex, is_of_day ? CLOCK_REALTIME : CLOCK_MONOTONIC, &real);
}
