package io.skep.cli.run;

import io.skep.cli.client.CommandFailed;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Handles signals of this process. Uses reflection, because the JDK's only API for that is in
 * {@code jdk.unsupported}, and naming it in source code causes a warning that cannot be suppressed.
 */
final class Signals {
  private Signals() {}

  /** Runs the action on a new thread for each signal with this name, such as {@code INT}. */
  static void on(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(action);
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance(name),
              MethodHandleProxies.asInterfaceInstance(
                  handler, MethodHandles.dropArguments(run, 0, signal)));
    } catch (ReflectiveOperationException e) {
      throw new CommandFailed("this Java cannot handle SIG" + name + ": " + e);
    }
  }
}
