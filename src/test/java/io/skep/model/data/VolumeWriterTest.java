package io.skep.model.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which containers are a second instance of a program, and which may share a volume. */
final class VolumeWriterTest {
  private static final Program IMAGE =
      new Program("", "", List.of("entry.sh"), List.of("postgres"));

  private static Program program(String line) {
    List<String> words = List.of(line.split(" ", -1));
    return new Program(words.getFirst(), "", List.of(), words.subList(1, words.size()))
        .withDefaults(IMAGE);
  }

  @ParameterizedTest
  @CsvSource({
    "postgres:15, postgres:16, true",
    "postgres:15, docker.io/library/postgres@sha256:ab, true",
    "postgres, postgres -c fsync=off, true",
    "postgres, postgres postgres -p 5433, true",
    "postgres, postgis/postgis, true",
    "postgres, postgres pg_dump -U me, false",
    "postgres -c fsync=off, postgres psql, false",
    "postgres, postgres tar -cf - /d, false",
    "busybox sh -c serve, busybox sh -c backup, false",
    "busybox sh -c serve, busybox sh -c serve, true",
    "busybox sh -c serve, busybox sh, false",
    "app java -jar a.jar, app java -jar b.jar, false",
    "app python manage.py runserver, app python manage.py migrate, false",
    "app serve, other serve, false"
  })
  void aProgramIsItsImageAndItsCommandWithoutOptions(String one, String other, boolean same) {
    assertThat(program(one).sameAs(program(other))).isEqualTo(same);
    assertThat(program(other).sameAs(program(one))).isEqualTo(same);
  }

  /** Reads {@code stack_service.slot} for a task, or one of the kinds of other containers. */
  private static VolumeWriter writer(String kind, String id) {
    Map<String, String> labels = new HashMap<>();
    String name = kind + "." + id;
    if (kind.contains("_")) {
      labels.put("com.docker.swarm.task.name", name);
      labels.put("com.docker.swarm.service.id", "service");
      labels.put("com.docker.swarm.service.name", kind.replaceFirst("\\..*", ""));
      labels.put("com.docker.stack.namespace", kind.replaceFirst("_.*", ""));
    } else if (kind.startsWith("compose")) {
      labels.put("com.docker.compose.project", "shop");
      labels.put("com.docker.compose.service", "db");
      labels.put("com.docker.compose.oneoff", kind.equals("compose-up") ? "False" : "True");
    } else if (kind.equals("sharing")) {
      labels.put("io.skep.data.share", "true");
    }
    return new VolumeWriter(
        name, labels, program(kind.startsWith("compose") ? "laptop-build work" : "app serve"));
  }

  @ParameterizedTest
  @CsvSource({
    "plain, TASKS, false, true",
    "plain, OPEN, true, false",
    "sharing, STACK, true, false",
    "compose-up, TASKS, false, true",
    "compose-run, STACK, true, false",
    "shop_db.1, TASKS, false, false",
    "shop_db.1, TASKS, true, true",
    "shop_db.1, STACK, false, true",
    "shop_db.2, STACK, false, false",
    "shop_db.2, TASKS, true, true",
    "shop_worker.1, STACK, false, false",
    "other_db.1, TASKS, false, false",
    "other_db.1, STACK, false, true"
  })
  void whatMustNotWriteBesideATask(
      String other, ExpectedVolume.Sharing sharing, boolean database, boolean conflicts) {
    VolumeWriter task = writer("shop_db.1", "a");
    assertThat(task.conflictsWith(writer(other, "b"), sharing, () -> database))
        .isEqualTo(conflicts);
    assertThat(writer(other, "b").conflictsWith(task, sharing, () -> database))
        .isEqualTo(conflicts);
  }

  /** Two tasks that started at once both ran initdb, as the volume had no database yet. */
  @Test
  void aKnownDatabaseHasOneWriterOnAnEmptyVolumeToo() {
    Function<VolumeWriter, VolumeWriter> database =
        it -> new VolumeWriter(it.container(), it.labels(), program("postgres"));
    assertThat(
            database
                .apply(writer("shop_db.1", "a"))
                .conflictsWith(
                    database.apply(writer("shop_db.2", "b")),
                    ExpectedVolume.Sharing.TASKS,
                    () -> false))
        .isTrue();
  }
}
