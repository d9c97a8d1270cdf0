package io.skep.audit.difference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.swarm.SwarmSpec;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A changed variable once printed the same cut-off JSON before and after. */
final class DifferencesTest {
  private static final Differences MASKED = new Differences(id -> "net-" + id, SecretMasking.ON);
  private static final String SHOP =
      """
      {"Name":"shop","Labels":{"team":"a"},"Mode":{"Replicated":{"Replicas":2}},
       "UpdateConfig":{"Delay":10000000000},
       "EndpointSpec":{"Ports":[{"Protocol":"tcp","TargetPort":80,"PublishedPort":8080}]},
       "TaskTemplate":{"Networks":[{"Target":"front"}],
        "Resources":{"Limits":{"NanoCPUs":500000000,"MemoryBytes":536870912}},
        "Placement":{"Constraints":["node.labels.zone==a","node.role==worker"]},
        "ContainerSpec":{"Image":"shop:1","Args":["--password","first","--port=1"],
         "Env":[%s,"URL=postgres://app:hunter@db/shop","DB_PASSWORD=old","TIMEOUT=30"],
         "Hosts":["10.0.0.1 db"],"Ulimits":[{"Name":"nofile","Soft":1024,"Hard":4096}],
         "Mounts":[{"Type":"volume","Source":"data","Target":"/data"},
          {"Type":"bind","Source":"/srv","Target":"/srv"},{"Type":"tmpfs","Target":"/tmp"}],
         "Configs":[{"File":{"Name":"/index","Mode":292},"ConfigID":"c1","ConfigName":"page"}]}}}
      """
          .formatted(
              IntStream.range(0, 30)
                  .mapToObj(i -> "\"V" + i + "=" + i + "\"")
                  .collect(Collectors.joining(",")));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          TIMEOUT=30 | TIMEOUT=3 | env TIMEOUT 30 -> 3
          "V7=7", | `` | env V7 7 -> (none)
          "V1=1","V2=2" | "V2=2","V1=1" | env reordered
          "V1=1" | "V1=a\\nb" | env V1 1 -> "a\\nb"
          =old | =new | env DB_PASSWORD changed (masked)
          hunter | other | env URL changed (masked)
          hunter@db | other@d2 | env URL postgres://app:***@db/shop -> postgres://app:***@d2/shop (the masked part changed too)
          first | second | args changed (masked)
          port=1 | port=2 | args --password *** --port=1 -> --password *** --port=2
          "c1","ConfigName":"page" | "c2","ConfigName":"page2" | config page -> page2
          292 | 256 | config page mode 0444 -> 0400
          "Source":"data" | "Source":"data2" | mount /data source data -> data2
          ,{"Type":"tmpfs","Target":"/tmp"} | `` | mount /tmp removed (type tmpfs)
          8080 | 8081 | port 8080:80/tcp -> 8081:80/tcp
          front | back | network net-front removed, network net-back added
          zone==a | zone==b | constraint node.labels.zone==a -> node.labels.zone==b
          10.0.0.1 | 10.0.0.2 | host 10.0.0.1 db -> 10.0.0.2 db
          1024 | 2048 | ulimit nofile soft 1024 -> 2048
          536870912 | 1610612736 | limit memory 512MiB -> 1.5GiB
          :500000000 | :2000000000 | limit cpu 0.5 -> 2
          10000000000 | 90000000000 | update delay 10s -> 1m30s
          "team":"a" | "team":"b" | label team a -> b
          "Replicated":{"Replicas":2} | "Global":{} | mode replicated -> global, replicas 2 -> (none)
          "Image":"shop:1" | "DNSConfig":{},"Init":false,"Image":"shop:2" | image shop:1 -> shop:2
          """)
  void onlyWhatDiffersIsNamed(String old, String now, String words) throws IOException {
    assertThat(Difference.summary(MASKED.between(json(SHOP), json(SHOP.replace(old, now)))))
        .isEqualTo(words);
  }

  @Test
  void credentialsAreShownIfAsked() throws IOException {
    assertThat(
            Difference.summary(
                Differences.of(SecretMasking.OFF)
                    .between(json(SHOP), json(SHOP.replace("=old", "=new")))))
        .isEqualTo("env DB_PASSWORD old -> new");
  }

  @Test
  void aLongValueShowsThePartThatDiffersAndIsWholeInJson() throws IOException {
    String start = "abcdefghij".repeat(20);
    List<Difference> found =
        MASKED.between(
            json(SHOP.replace("V3=", "V3=" + start)),
            json(SHOP.replace("V3=3", "V3=" + start + "4")));
    assertThat(Difference.summary(found))
        .isEqualTo("env V3 ...efghijabcdefghij3 -> ...efghijabcdefghij4");
    assertThat(Difference.json(found).at("/0/to").asText()).isEqualTo(start + "4");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        ServiceSpec.class,
        NodeSpec.class,
        SwarmSpec.class,
        NetworkSpec.class,
        PayloadSpec.class
      })
  void aChangeOfAnyFieldIsReadable(Class<?> type) throws ReflectiveOperationException {
    List<Object> specs = variants(type);
    assertThat(specs).hasSizeGreaterThan(4);
    for (Object changed : specs.subList(1, specs.size())) {
      List<Difference> found = MASKED.between((Record) specs.getFirst(), (Record) changed);
      assertThat(found).as("%s", changed).isNotEmpty();
      for (Difference each : found) {
        assertThat(each.text())
            .doesNotContainPattern("[{\\[]|\":|[a-z][A-Z][a-z]")
            .doesNotEndWith("changed");
        String name = (each.field() + " " + each.key()).strip();
        assertThat(
                each.text()
                    .substring(each.text().startsWith(name) ? name.length() : 0)
                    .strip()
                    .split(" -> "))
            .doesNotHaveDuplicates();
      }
    }
  }

  /**
   * Returns a value with all fields set, and then one for each field in which only that differs.
   */
  private static List<Object> variants(Type type) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType generic) {
      boolean isList = generic.getRawType() == List.class;
      Stream<Object> filled =
          variants(generic.getActualTypeArguments()[isList ? 0 : 1]).stream()
              .map(each -> isList ? List.of(each) : Map.of("name", each));
      return Stream.concat(filled, Stream.of(isList ? List.of() : Map.of())).toList();
    }
    Class<?> plain = (Class<?>) type;
    if (!plain.isRecord()) {
      return switch (plain.getSimpleName()) {
        case "String" -> List.of("x".repeat(100) + "1", "x".repeat(100) + "2");
        case "long", "Long" -> List.of(1_073_741_824L, 1_073_741_825L);
        case "double" -> List.of(0.25, 0.5);
        default -> List.of(true, false);
      };
    }
    RecordComponent[] fields = plain.getRecordComponents();
    var constructor =
        plain.getConstructor(
            Stream.of(fields).map(RecordComponent::getType).toArray(Class<?>[]::new));
    List<List<Object>> values = new ArrayList<>();
    for (RecordComponent field : fields) {
      values.add(variants(field.getGenericType()));
    }
    Object[] first = values.stream().map(List::getFirst).toArray();
    List<Object> all = new ArrayList<>();
    all.add(constructor.newInstance(first));
    for (int i = 0; i < fields.length; i++) {
      List<Object> others = new ArrayList<>(values.get(i).subList(1, values.get(i).size()));
      if (!fields[i].getType().isPrimitive()) {
        others.add(null);
      }
      for (Object other : others) {
        Object[] arguments = first.clone();
        arguments[i] = other;
        all.add(constructor.newInstance(arguments));
      }
    }
    return all;
  }

  private static JsonNode json(String text) throws IOException {
    return new JsonMapper().readTree(text);
  }
}
