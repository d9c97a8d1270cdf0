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
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A host that is no node and runs no engine. It has SSH, Docker's and Skep's clients, and a copy of
 * the examples. It also plays Let's Encrypt, with Pebble, the DNS for {@link #DOMAIN}, Docker Hub
 * and a server for backups.
 */
final class Laptop implements AutoCloseable {
  static final String NAME = "laptop";
  static final String DOMAIN = "notes.example.com";
  static final Duration LIMIT = Duration.ofMinutes(30);

  /** The stand-ins for Docker Hub's images. */
  private static final Map<String, String> IMAGES =
      Map.of(
          "debian:12-slim",
          "debian",
          "postgres:15",
          "restic",
          "traefik:v3",
          "traefik",
          "busybox:1.37",
          "busybox");

  private static final int REGISTRY_PORT = 5000;
  private static final int APT_PORT = 8080;

  /** Needs the variables {@code own} and {@code node}, which are addresses, and {@code domain}. */
  private static final String SETUP =
      """
      mkdir bin
      ssh-keygen -q -t ed25519 -N '' -f key
      cat >bin/ssh <<END
      #!/bin/sh
      exec /usr/bin/ssh -F none -i $PWD/key -o UserKnownHostsFile=$PWD/known \\
        -o StrictHostKeyChecking=yes -o LogLevel=ERROR "\\$@"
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
        () -> IMAGES.values().forEach(StandIns::assemble), Thread::startVirtualThread);
  }

  /** Returns the line for {@code authorized_keys}. */
  String publicKey() throws IOException {
    return Files.readString(home.resolve("key.pub"));
  }

  /** Gives an engine what it would pull from Docker Hub, with a Traefik that trusts Pebble. */
  void provideImages(DockerCli engine) {
    IMAGES.forEach((image, recipe) -> StandIns.load(engine, image, StandIns.assemble(recipe)));
    String container = engine.ok("create", "traefik:v3").strip();
    engine.ok("cp", home + "/pebble.crt", container + ":/etc/pebble.crt");
    engine.ok("commit", "-c", "ENV SSL_CERT_FILE=/etc/pebble.crt", container, "traefik:v3");
    engine.ok("rm", container);
  }

  /** Starts a mirror of Docker Hub with those images, and then stops this host's engine. */
  void serveImages() {
    run("""
        cd
        echo '{version: 0.1, storage: {filesystem: {rootdirectory: %s}}, http: {addr: ":%d"}}' >registry.yaml
        setsid -f docker-registry serve registry.yaml >registry.log 2>&1 </dev/null
        """
            .formatted(home.resolve("registry"), REGISTRY_PORT))
        .orThrow();
    provideImages(host.docker());
    for (String image : IMAGES.keySet()) {
      String name = "127.0.0.1:" + REGISTRY_PORT + "/library/" + image;
      host.docker().ok("tag", image, name);
      host.docker().ok("push", name);
    }
    host.stopEngine();
  }

  String registry() {
    return host.address() + ":" + REGISTRY_PORT;
  }

  /**
   * Starts an SFTP server, gives the example the secrets for it, and returns a repository there.
   */
  String serveSftp() {
    run("""
        openssl rand -hex 16 >backup-password
        ssh-keygen -q -t ed25519 -N '' -f backup-ssh-key
        ssh-keygen -q -t ed25519 -N '' -f ~/server-key
        echo "%s $(cat ~/server-key.pub)" >backup-known-hosts
        mkdir -p /run/sshd
        /usr/sbin/sshd -f /dev/null -h ~/server-key -o StrictModes=no -o 'Subsystem=sftp internal-sftp' \\
          -o ForceCommand=internal-sftp -o "AuthorizedKeysFile=$PWD/backup-ssh-key.pub"
        """
            .formatted(host.address()))
        .orThrow();
    return "sftp:root@" + host.address() + ":" + home.resolve("backups");
  }

  /** Adds a package to an apt repository, and returns the options that name the repository. */
  String publish(Path deb) {
    run("""
        cd
        if [ ! -d apt ]; then
          gpg --quiet --batch --passphrase '' --quick-generate-key trial ed25519
          mkdir apt
          busybox httpd -p %d -h apt
        fi
        '%s' trial apt '%s'
        """
            .formatted(APT_PORT, Path.of("deploy/package/apt-repository.sh").toAbsolutePath(), deb))
        .orThrow();
    return "--apt-source http://%s:%d --apt-key ~/apt/skep.gpg".formatted(host.address(), APT_PORT);
  }

  /** Returns the file with Pebble's root certificate. */
  Path rootCertificate() {
    return home.resolve("root.crt");
  }

  /** Adds the key of the SSH server at an address to those that the laptop knows. */
  void trustHostKey(String address) {
    await()
        .until(() -> run("ssh-keyscan -t ed25519 " + address + " | grep . >>~/known").exit() == 0);
  }

  /** Runs a command that must succeed, prints it with its output, and returns that. */
  String type(String command) {
    System.out.printf("%tT $ %s%n", LocalTime.now(ZoneOffset.UTC), command);
    Ran ran = run(command);
    System.out.println(ran.err() + ran.out());
    return ran.orThrow();
  }

  /** Returns how many certificates have been ordered. */
  long orders() throws IOException {
    return Files.readAllLines(home.resolve("pebble.log")).stream()
        .filter(line -> line.contains("Added order"))
        .count();
  }

  /** Runs a shell script in the directory of the example application. */
  Ran run(String script) {
    return Ran.of(LIMIT, shell(List.of("sh", "-ec", "cd ~/example/notes\n" + script)));
  }

  /** Writes a program that runs bash there with its arguments, and returns its path. */
  Path saveShell() throws IOException {
    ProcessBuilder shell =
        shell(List.of("bash", "-c", "cd ~/example/notes && exec bash \"$@\"", "bash"));
    String words =
        Stream.concat(
                Stream.of("HOME", "PATH", "SKEP_NO_BUILD", "CURL_CA_BUNDLE", "ACME_SERVER")
                    .map(name -> name + "=" + shell.environment().get(name)),
                shell.command().stream())
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    Path file =
        Files.writeString(
            home.resolve("shell"), "#!/bin/sh\nexec env -i LANG=C.UTF-8 " + words + " \"$@\"\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private ProcessBuilder shell(List<String> command) {
    ProcessBuilder shell = host.inside(command);
    Map<String, String> variables = shell.environment();
    variables
        .keySet()
        .removeIf(name -> name.matches("DOCKER_.*|SKEP_HOST|XDG_CONFIG_HOME|(?i).*_proxy"));
    variables.put("HOME", home.toString());
    variables.put(
        "PATH", home + "/bin:" + Path.of("").toAbsolutePath() + ":" + ComposeTools.path());
    variables.put("SKEP_NO_BUILD", "1");
    variables.put("CURL_CA_BUNDLE", home + "/root.crt");
    variables.put("ACME_SERVER", "https://" + host.address() + ":14000/dir");
    return shell;
  }

  @Override
  public void close() {
    host.close();
  }
}
