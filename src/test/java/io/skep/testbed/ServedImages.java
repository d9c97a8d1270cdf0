package io.skep.testbed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skep.testbed.MockRegistry.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;

/** A {@link MockRegistry} with real images, at the same port of a host's own loopback. */
public final class ServedImages implements AutoCloseable {
  private static final String TYPE = "application/vnd.docker.distribution.manifest.v2+json";

  private final MockRegistry registry = new MockRegistry();
  private final Map<String, Reply> replies = new ConcurrentHashMap<>();
  private final Path folder;
  private final Process forward;
  private volatile String authorization = "";

  public ServedImages(EngineHost host) throws IOException {
    folder = Files.createTempDirectory(host.folder(), "layers");
    replies.put("", Reply.json("{}"));
    registry.reply(this::reply);
    String port = registry.host().replaceFirst(".*:", "");
    forward =
        new ProcessBuilder(
                "nsenter",
                "-t",
                Long.toString(host.init()),
                "-n",
                "socat",
                "TCP-LISTEN:" + port + ",bind=127.0.0.1,fork,reuseaddr",
                "EXEC:nsenter -t "
                    + ProcessHandle.current().pid()
                    + " -n socat - TCP\\:127.0.0.1\\:"
                    + port)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  private Reply reply(MockRegistry.Request request) {
    return authorization.isEmpty() || authorization.equals(request.authorization())
        ? replies.getOrDefault(request.target().replaceFirst(".*/", ""), Reply.of(404))
        : new Reply(
            401,
            List.of("WWW-Authenticate: Basic realm=\"test\"", "Content-Type: application/json"),
            "{\"errors\":[{\"code\":\"UNAUTHORIZED\",\"message\":\"authentication required\"}]}");
  }

  /** Accepts only this login from now on, and returns the registry's address. */
  public String requireLogin(String user, String password) {
    authorization =
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(ISO_8859_1));
    return registry.host();
  }

  /** Returns the full name of a tag. */
  public String name(String tag) {
    return registry.host() + "/app:" + tag;
  }

  /** Serves a new image under these tags: BusyBox that sleeps, and a layer of its own. */
  public void push(int megabytes, String... tags) throws IOException {
    Path file = Files.write(Files.createTempFile(folder, "fill", ""), new byte[megabytes << 20]);
    Path tar = folder.resolve("layer.tar");
    Ran.of(
            List.of(
                "tar",
                "cf",
                tar.toString(),
                "-C",
                folder.toString(),
                file.getFileName().toString()))
        .orThrow();
    byte[] base = Files.readAllBytes(BusyboxImage.tar());
    byte[] own = Files.readAllBytes(tar);
    String config =
        """
        {"architecture":"%s","os":"linux","config":{"Cmd":["sleep","999"],"StopSignal":"SIGKILL"},
         "rootfs":{"type":"layers","diff_ids":["%s","%s"]}}
        """
            .formatted(
                System.getProperty("os.arch").replace("aarch64", "arm64"),
                digest(base),
                digest(own));
    String manifest =
        "{\"schemaVersion\":2,\"mediaType\":\"%s\",\"config\":%s,\"layers\":[%s,%s]}"
            .formatted(
                TYPE,
                blob("container.image.v1+json", config.getBytes(ISO_8859_1)),
                layer(base),
                layer(own));
    String digest = digest(manifest.getBytes(ISO_8859_1));
    Reply reply =
        new Reply(
            200, List.of("Content-Type: " + TYPE, "Docker-Content-Digest: " + digest), manifest);
    replies.put(digest, reply);
    List.of(tags).forEach(tag -> replies.put(tag, reply));
  }

  private String layer(byte[] tar) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(tar);
    }
    return blob("image.rootfs.diff.tar.gzip", packed.toByteArray());
  }

  private String blob(String type, byte[] content) {
    replies.put(digest(content), new Reply(200, List.of(), new String(content, ISO_8859_1)));
    return "{\"mediaType\":\"application/vnd.docker.%s\",\"size\":%d,\"digest\":\"%s\"}"
        .formatted(type, content.length, digest(content));
  }

  private static String digest(byte[] content) {
    try {
      return "sha256:"
          + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() throws IOException {
    forward.descendants().forEach(ProcessHandle::destroy);
    forward.destroy();
    registry.close();
  }
}
