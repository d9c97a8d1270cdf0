package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;

import io.skep.multijvm.stacks.StandIns;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A host that is no node and runs no engine. It has SSH, Docker's and Skep's clients, and a copy of
 * the examples. It also plays Let's Encrypt, with Pebble, and the DNS for {@link #DOMAIN}.
 */
final class Laptop implements AutoCloseable {
  static final String NAME = "laptop";
  static final String DOMAIN = "notes.example.com";
  static final Duration LIMIT = Duration.ofMinutes(10);

  private static final List<String> IMAGES = List.of("debian:12-slim", "postgres:15", "traefik:v3");

  /** Needs the variables {@code own} and {@code node}, which are addresses, and {@code domain}. */
  private static final String SETUP =
      """
      mkdir bin
      ssh-keygen -q -t ed25519 -N '' -f key
      cat >bin/ssh <<END
      #!/bin/sh
      exec /usr/bin/ssh -F none -i $PWD/key -o UserKnownHostsFile=$PWD/known \\
        -o StrictHostKeyChecking=accept-new -o LogLevel=ERROR "\\$@"
      END
      chmod +x bin/ssh
      printf '%s\\n' "resolve = $domain:443:$node" "resolve = $domain:80:$node" 'noproxy = *' >.curlrc

      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:$own \\
        -keyout pebble.key -out pebble.crt
      echo '{"pebble": {"listenAddress": "'$own':14000", "managementListenAddress": "'$own':15000",
        "certificate": "pebble.crt", "privateKey": "pebble.key", "httpPort": 80, "tlsPort": 443}}' \\
        >pebble.json
      setsid -f pebble-challtestsrv -defaultIPv4 $node -defaultIPv6 '' -dns01 127.0.0.1:8053 \\
        -management 127.0.0.1:8055 -http01 '' -https01 '' -tlsalpn01 '' >dns.log 2>&1 </dev/null
      PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 setsid -f \\
        pebble -config pebble.json -dnsserver 127.0.0.1:8053 >pebble.log 2>&1 </dev/null
      """;

  private final EngineHost host;
  private final Path home;

  /**
   * Starts it.
   *
   * @param entrance the address to which the domain leads
   */
  Laptop(Lan lan, String entrance) throws IOException {
    host = EngineHost.start(NAME, lan, "", 0);
    host.stopEngine();
    home = Files.createDirectory(host.folder().resolve("home"));
    Ran.of(LIMIT, List.of("cp", "-r", "deploy/example", home.toString())).orThrow();
    run("cd; own=%s node=%s domain=%s\n".formatted(host.address(), entrance, DOMAIN) + SETUP)
        .orThrow();
    String root =
        "curl -fs --cacert ~/pebble.crt -o ~/root.crt https://" + host.address() + ":15000/roots/0";
    await().until(() -> run(root).exit() == 0);
  }

  /** Starts to make the stand-ins for Docker Hub's images, which takes minutes the first time. */
  static CompletableFuture<Void> assembleImages() {
    return CompletableFuture.runAsync(
        () -> IMAGES.forEach(StandIns::assemble), Thread::startVirtualThread);
  }

  /** Returns the line for {@code authorized_keys}. */
  String publicKey() throws IOException {
    return Files.readString(home.resolve("key.pub"));
  }

  /** Gives an engine what it would pull from Docker Hub, with a Traefik that trusts Pebble. */
  void provideImages(DockerCli engine) {
    IMAGES.forEach(image -> StandIns.load(engine, image));
    String container = engine.ok("create", "traefik:v3").strip();
    engine.ok("cp", home + "/pebble.crt", container + ":/etc/pebble.crt");
    engine.ok("commit", "-c", "ENV SSL_CERT_FILE=/etc/pebble.crt", container, "traefik:v3");
    engine.ok("rm", container);
  }

  /** Returns how many certificates have been ordered. */
  long orders() throws IOException {
    return Files.readAllLines(home.resolve("pebble.log")).stream()
        .filter(line -> line.contains("Added order"))
        .count();
  }

  /** Runs a shell script in the directory of the example application. */
  Ran run(String script) {
    ProcessBuilder shell = host.inside(List.of("sh", "-ec", "cd ~/example/notes\n" + script));
    Map<String, String> variables = shell.environment();
    variables.keySet().removeIf(name -> name.matches("DOCKER_.*|SKEP_HOST|(?i).*_proxy"));
    variables.put("HOME", home.toString());
    variables.put(
        "PATH", home + "/bin:" + Path.of("").toAbsolutePath() + ":" + ComposeTools.path());
    variables.put("SKEP_NO_BUILD", "1");
    variables.put("CURL_CA_BUNDLE", home + "/root.crt");
    variables.put("ACME_SERVER", "https://" + host.address() + ":14000/dir");
    return Ran.of(LIMIT, shell);
  }

  @Override
  public void close() {
    host.close();
  }
}
