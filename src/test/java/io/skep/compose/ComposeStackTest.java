package io.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.stack.Dependency;
import io.skep.model.stack.Dependency.Condition;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Models are written as YAML here, in the shape that {@code docker compose config} prints. */
final class ComposeStackTest {
  private static final YAMLMapper YAML = new YAMLMapper();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      mem_limit: 1.5k, cpus: 0.35 | Limits | {NanoCPUs: 350000000, MemoryBytes: 1536}
      cpu_quota: 50000, pids_limit: 9 | Limits | {NanoCPUs: 500000000, Pids: 9}
      mem_reservation: '1024' | io.skep.option.memory-reservation | '1024'
      deploy: {resources: {reservations: {cpus: 64}}} | Resources | {}
      mem_reservation: '1024', deploy: {replicas: 2} | Reservations | {MemoryBytes: 1024}
      scale: 3 | Replicated | {Replicas: 3}
      platform: linux/arm64/v8 | Platforms | [{Architecture: arm64, OS: linux}]
      dns_opt: [use-vc] | DNSConfig | {Options: [use-vc]}
      shm_size: 1kb | TmpfsOptions | {SizeBytes: 1024, Mode: 1023}
      scale: 1, tmpfs: ['/a:mode=700,exec'] | TmpfsOptions | {Mode: 448, Options: [[exec]]}
      scale: 1, tmpfs: ['/a:uid=7,noatime'] | TmpfsOptions | {Options: [[uid, '7'], [noatime]]}
      scale: 1, restart: 'no' | RestartPolicy | {Condition: none}
      scale: 1, entrypoint: [], command: [a] | Command | [a]
      scale: 1, security_opt: [seccomp=unconfined] | Seccomp | {Mode: unconfined}
      devices: ['/dev/a:r', a.b/gpu=0] | io.skep.devices | '/dev/a:/dev/a:r,a.b/gpu=0'
      devices: [{source: /dev/a, target: /dev/b}] | io.skep.devices | /dev/a:/dev/b:rwm
      environment: {A: $$$$b, A1: '', B: null} | Env | [A1=, A=$$b, B]
      """)
  void honoursWhatHasAnEquivalent(String keys, String field, String expected) throws IOException {
    ComposeStack stack = web(keys.contains("restart") ? keys : "restart: always, " + keys);
    assertThat(SpecJson.tree(stack.spec()).findPath(field))
        .hasToString(YAML.readTree(expected).toString());
    assertThat(Models.changes(stack)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "privileged: true",
        "tmpfs: [/run]",
        "network_mode: host",
        "restart: 'no'",
        "build: {context: .}",
        "cpu_shares: 2",
        "depends_on: [web]",
        "depends_on: {none: null}"
      })
  void namesWhatHasNoEffectInAStackFile(String key) throws IOException {
    assertThat(stackFile(key).spec()).isEqualTo(stackFile("x-note: a").spec());
    assertThat(stackFile(key).warnings())
        .singleElement()
        .asString()
        .startsWith("services.web." + key.split(":", 2)[0])
        .contains("ignored");
  }

  @Test
  void theIdOfAnImageGetsItsPrefix() throws IOException {
    String id = "7a".repeat(32);
    assertThat(
            of("services: {web: {image: %s}}".formatted(id))
                .spec()
                .services()
                .getFirst()
                .spec()
                .image())
        .isEqualTo("sha256:" + id);
  }

  @Test
  void aBuildThatHasRunIsNotCalledIgnored() throws IOException {
    ObjectNode body =
        (ObjectNode)
            YAML.readTree("compose: {services: {web: {image: a, build: {}, restart: always}}}");
    assertThat(ComposeStack.of("shop", body).warnings())
        .containsExactly(
            "services.web.build: ignored: without --build, the existing image is used");
    body.withObject("/compose/x-skep-images").put("node", "n1");
    assertThat(ComposeStack.of("shop", body).warnings()).isEmpty();
    body.withObject("/compose/services/web").remove("image");
    assertThatThrownBy(() -> ComposeStack.of("shop", body))
        .hasMessageContaining("image: missing (expected: a name for the image of build; --build");
  }

  /** The short syntax, as Compose 2 and Compose 5 print it. */
  @ParameterizedTest
  @ValueSource(strings = {"{create_host_path: true}", "{}"})
  void theShortSyntaxCreatesThePathOfABindMount(String bind) throws IOException {
    String keys = "restart: always, volumes: [{type: bind, source: /srv/db, target: /d, bind: %s}]";
    assertThat(Models.changes(web(keys.formatted(bind)))).isEmpty();
    assertThat(firstMount(web(keys.formatted(bind))).bindOptions().createMountpoint()).isTrue();
    assertThat(firstMount(web(keys.formatted("null"))).bindOptions().createMountpoint()).isTrue();
    assertThat(firstMount(web(keys.formatted("{create_host_path: false}"))).bindOptions()).isNull();
    assertThat(firstMount(web(keys.formatted(bind).replace("/db", "/db.sock"))).bindOptions())
        .isNull();
  }

  private static Mount firstMount(ComposeStack stack) {
    return stack
        .spec()
        .services()
        .getFirst()
        .spec()
        .taskTemplate()
        .containerSpec()
        .mounts()
        .getFirst();
  }

  @Test
  void namesAllProblemsAtOnceButNoPassword() {
    assertThat(
            catchThrowableOfType(
                    ComposeRefused.class,
                    () ->
                        of(
                            """
        services:
          web:
            environment: [PASSWORD=secret]
            volume_driver: nfs
            deploy: {replicas: -1, mdoe: global}
            stop_grace_period: "\\e[2J"
            secrets: [{source: none}]
            devices: ['/dev/a,/dev/b']
        """))
                .problems())
        .containsExactlyInAnyOrderElementsOf(
            """
        image: missing (expected: an image that the nodes can pull)
        environment: a list (expected: a mapping, as docker compose config prints it)
        volume_driver: "nfs" (expected: no volume_driver; name the driver in the top-level volumes)
        deploy.replicas: -1 (expected: a whole number from 0 on)
        deploy.mdoe: unknown key (expected: mode)
        stop_grace_period: "\\u001B[2J" (expected: a duration such as 30s or 1m30s)
        secrets[0]: "none" is not declared (expected: a key of the top-level secrets)
        devices[0]: "/dev/a,/dev/b" (expected: /HOST[:/CONTAINER][:rwm] without commas, or a CDI name)
        """
                .lines()
                .map("services.web."::concat)
                .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      depends_on: {web: {condition: service_healthy}} | cycle web -> web
      depends_on: {db: {condition: service_healthy}} | there is no service db
      scale: 1, network_mode: 'service:vpn' | network_mode: no service "vpn"
      scale: 1, deploy: {replicas: 2} | the same as services.web.deploy.replicas
      ports: [{target: 80, published: 9-8}] | published: "9-8"
      ports: [{target: 80, published: 80, host_ip: '::1'}] | services.web.ports: ::1 (expected:
      ports: [{target: 80, host_ip: localhost}] | host_ip: "localhost"
      ports: [{target: 80, host_ip: 127.0.0.1}, {target: 81}] | one address for all ports
      deploy: {resources: {reservations: {devices: [{driver: nvidia}]}}} | driver: cdi
      """)
  void refusesWhatWouldBeWrong(String keys, String problem) {
    assertThatThrownBy(() -> web(keys))
        .isInstanceOf(ComposeRefused.class)
        .hasMessageContaining(problem);
  }

  @Test
  void eachPortGetsItsOwnAddresses() throws IOException {
    ServiceSpec spec =
        stackFile(
                """
        ports: [{target: 1, host_ip: 127.0.0.1},
          {target: 53, published: 53}, {target: 53, published: 53, protocol: udp, host_ip: 10.0.0.1},
          {target: 80, published: 80, mode: host, host_ip: 127.0.0.1},
          {target: 80, published: 80, mode: host, host_ip: '::1'},
          {target: 90, published: 100-299, host_ip: 10.0.0.2}]
        """)
            .spec()
            .services()
            .getFirst()
            .spec();

    assertThat(PublishLabels.check(spec)).isEmpty();
    assertThat(Objects.requireNonNull(spec.endpointSpec()).ports())
        .hasSize(204)
        .map(port -> PublishLabels.of(spec.labels()).scope(port).toString())
        .startsWith(
            "127.0.0.1", PublishScope.ANY.toString(), "10.0.0.1", "127.0.0.1, ::1", "10.0.0.2")
        .endsWith("10.0.0.2");
  }

  @Test
  void anAwaitedServiceIsAJobThatFailsAtOnce() throws IOException {
    ComposeStack stack =
        of(
            """
        services:
          db: {image: a, depends_on: [web]}
          migrate: {image: a}
          web:
            image: a
            restart: always
            depends_on:
              db: {condition: service_healthy, restart: true}
              migrate: {condition: service_completed_successfully}
              absent: {condition: service_healthy, required: false}
        """);
    List<StackService> services = stack.spec().services();

    assertThat(services.getLast().dependencies())
        .containsExactly(
            new Dependency("shop_db", Condition.HEALTHY, true),
            new Dependency("shop_migrate", Condition.COMPLETED, false));
    assertThat(SpecJson.tree(services.get(1).spec()).toString())
        .contains("ReplicatedJob", "\"Condition\":\"none\"");
    assertThat(services.getFirst().dependencies()).isEmpty();
    assertThat(Models.changes(stack)).singleElement().asString().contains("db -> web -> db");
  }

  @Test
  void namesOfAnotherProjectBecomeThoseOfTheStack() throws IOException {
    StackSpec stack =
        of("""
        name: app
        services: {web: {image: a, networks: {a: null, b: null, c: null}}}
        networks: {a: {name: app_a, driver: bridge}, b: {name: own}, c: {name: app_c, external: true}}
        """)
            .spec();

    assertThat(SpecJson.tree(stack).findValuesAsText("Target"))
        .containsExactly("app_c", "own", "shop_a");
    assertThat(stack.networks())
        .map(each -> each.name() + " " + each.driver())
        .containsExactly("own overlay", "shop_a overlay");
  }

  @Test
  void aValueOfTheWrongShapeIsRefusedWhereverItStands() throws IOException {
    JsonNode body =
        YAML.readTree(
            """
        secrets: {key: YQ==}
        compose:
          name: a
          services:
            web:
              image: a
              ports: [{target: 80, published: '80', host_ip: 127.0.0.1}]
              volumes: [{type: volume, source: data, target: /a, volume: {nocopy: true}}]
              secrets: [{source: key, mode: '0400'}]
              ulimits: {nofile: {soft: 1, hard: 2}}
              healthcheck: {test: [NONE], interval: 1s}
              deploy: {labels: {a: b}, resources: {limits: {cpus: 1, memory: '1'}}}
          networks: {default: {ipam: {config: [{subnet: 10.0.0.0/24}]}}}
          volumes: {data: {driver_opts: {a: b}}}
          secrets: {key: {file: /a}}
        """);
    assertRefusedBelow(body, body);
    assertThat(ComposeStack.of("shop", body).warnings()).isEmpty();
  }

  private static void assertRefusedBelow(JsonNode body, JsonNode place) throws IOException {
    for (Map.Entry<String, JsonNode> entry : place.properties()) {
      JsonNode sound = entry.getValue();
      for (String wrong : List.of("[[1]]", "{a: [{}]}")) {
        entry.setValue(YAML.readTree(wrong));
        assertThat(catchThrowableOfType(ComposeRefused.class, () -> ComposeStack.of("shop", body)))
            .as("%s: %s", entry.getKey(), wrong)
            .isNotNull();
      }
      entry.setValue(sound);
    }
    for (JsonNode child : place) {
      assertRefusedBelow(body, child);
    }
  }

  private static ComposeStack web(String keys) throws IOException {
    return of("{services: {web: {image: a, " + keys + "}}}");
  }

  private static ComposeStack stackFile(String keys) throws IOException {
    return of("{x-skep-format: stack, services: {web: {image: a, " + keys + "}}}");
  }

  private static ComposeStack of(String model) throws IOException {
    return ComposeStack.of("shop", YAML.createObjectNode().set("compose", YAML.readTree(model)));
  }
}
