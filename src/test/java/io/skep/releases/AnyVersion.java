package io.skep.releases;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Runs with a release's jar on the class path, and so finds Skep's classes by reflection. {@code
 * flags} prints the release's commands; {@code daemon DIR ENGINE} runs it with containers in
 * memory.
 */
public final class AnyVersion {
  private AnyVersion() {}

  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws ReflectiveOperationException {
    if (arguments[0].equals("flags")) {
      Flags.all().forEach(System.out::println);
    } else {
      daemon(Path.of(arguments[1]), arguments[2]);
    }
  }

  private static void daemon(Path data, String engineUrl) throws ReflectiveOperationException {
    Class<?> options =
        type("daemon.settings.DaemonOptions", "daemon.DaemonOptions", "app.DaemonOptions");
    Object engine =
        type("agent.memory.InMemoryEngine")
            .getConstructor(InstantSource.class)
            .newInstance(InstantSource.system());
    Object forever =
        method(type("agent.memory.Program"), "runsUntilStopped", "forever").invoke(null);
    for (String image : List.of("a", "a:1")) {
      method(engine.getClass(), "withImage").invoke(engine, image, forever);
    }
    Method address = method(options, "parseAddress", "address");
    List<Object> values =
        new ArrayList<>(
            Arrays.asList(
                data,
                List.of(address.invoke(null, "--host", "unix://" + data + ".sock")),
                address.invoke(null, "--engine", engineUrl),
                engine,
                method(type("daemon.settings.Settings", "daemon.Settings", "app.Settings"), "load")
                    .invoke(null, Path.of(data + ".conf")),
                null,
                Optional.empty()));
    Constructor<?> constructor = options.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    method(type("daemon.Daemon", "app.Daemon"), "run")
        .invoke(
            null,
            constructor.newInstance(values.subList(0, constructor.getParameterCount()).toArray()));
  }

  /** The first of these classes below {@code io.skep} that this version has. */
  static Class<?> type(String... names) throws ClassNotFoundException {
    for (String name : names) {
      if (AnyVersion.class.getResource("/io/skep/" + name.replace('.', '/') + ".class") != null) {
        return Class.forName("io.skep." + name);
      }
    }
    throw new ClassNotFoundException(String.join(", ", names));
  }

  private static Method method(Class<?> type, String... names) {
    Method method =
        Arrays.stream(type.getDeclaredMethods())
            .filter(each -> List.of(names).contains(each.getName()))
            .findFirst()
            .orElseThrow();
    method.setAccessible(true);
    return method;
  }
}
