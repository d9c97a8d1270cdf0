package io.skep.state.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.state.ArchivedState;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The log has views in place of archived events, so their fields are a stored format. */
final class StateShapeTest {
  private static final Path SHAPE = Path.of("src/test/resources/golden/states/shape.txt");

  private final Map<Class<?>, String> lines = new HashMap<>();

  @Test
  void noFieldChangesUnnoticed() throws IOException {
    describe(ArchivedState.class);
    List<String> now = lines.values().stream().filter(line -> !line.isEmpty()).sorted().toList();
    if (Boolean.getBoolean("golden.write")) {
      Files.write(SHAPE, now);
    }
    assertThat(now)
        .as(
            "see 'Recorded states' in docs/dev/storage-format.md; -Dgolden.write=true accepts a change")
        .containsExactlyElementsOf(Files.readAllLines(SHAPE));
  }

  private String describe(Type type) {
    if (type instanceof ParameterizedType generic) {
      return describe(generic.getRawType())
          + Stream.of(generic.getActualTypeArguments()).map(this::describe).toList();
    }
    if (!(type instanceof Class<?> plain)) {
      return type.getTypeName();
    }
    if (plain.getName().startsWith("io.skep.") && lines.putIfAbsent(plain, "") == null) {
      lines.put(
          plain, plain.getSimpleName() + ": " + parts(plain).collect(Collectors.joining(", ")));
    }
    return plain.getSimpleName();
  }

  private Stream<String> parts(Class<?> type) {
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants()).map(each -> ((Enum<?>) each).name());
    }
    if (type.isSealed()) {
      return Stream.of(type.getPermittedSubclasses()).map(this::describe);
    }
    return Stream.of(type.getDeclaredFields())
        .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
        .map(field -> field.getName() + " " + describe(field.getGenericType()));
  }
}
