package io.skep.multijvm.careless;

import java.util.Locale;

/** The two sockets of a host that serve Docker's API. */
enum Socket {
  SKEP,
  ENGINE;

  static Socket named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }
}
