package io.skep.agent.container;

import io.skep.agent.engine.Confinement;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.external.files.AtomicFile;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.FileTarget;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.Payload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the secrets and configs ("payloads") of a task to files on a tmpfs, which are bind-mounted
 * into its container. Relative targets are resolved against {@code /run/secrets} for secrets and
 * {@code /} for configs.
 *
 * <p>The files are kept as long as the container exists: someone may start a stopped container
 * again, which fails if a mounted file is missing.
 */
public final class PayloadFiles {
  private static final Path SECRETS = Path.of("/run/secrets");
  private static final Path CONFIGS = Path.of("/");

  private final TmpfsDirectory tmpfs;

  public PayloadFiles(TmpfsDirectory tmpfs) {
    this.tmpfs = tmpfs;
  }

  /** A file to write: its contents, its owner and mode, and its path in the container. */
  private record TargetFile(
      String kind, String name, Payload payload, FileTarget file, Path target) {}

  /**
   * Writes the files of a task, whose spec has its templates expanded, and returns a bind mount for
   * each. Calls {@code confinement}, for the engine's user namespace mapping, only if there are
   * files. Throws {@link TemplateException} if a payload is missing, a template cannot be expanded,
   * or the owner of a file is not a number.
   */
  List<Mount> write(AssignedTask task, ContainerSpec spec, Supplier<Confinement> confinement) {
    List<TargetFile> files = files(task, spec);
    if (files.isEmpty()) {
      return List.of();
    }
    Path directory =
        tmpfs
            .create(task.id().value())
            .orElseThrow(
                () ->
                    new TemplateException(
                        "this node has no file system in memory (tmpfs) for secrets and configs"));
    List<Mount> mounts = new ArrayList<>();
    for (TargetFile each : files) {
      byte[] bytes = contents(task, spec, each, files);
      Path file = directory.resolve(Integer.toString(mounts.size()));
      try {
        writeFile(file, bytes, each.file(), confinement.get());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      mounts.add(Mount.bind(file.toString(), each.target().toString(), true));
    }
    return mounts;
  }

  /**
   * Expands a payload's template. Hides the error if the template has read a value from a secret
   * driver, because the error is stored in the event log and might quote that value.
   */
  private static byte[] contents(
      AssignedTask task, ContainerSpec spec, TargetFile file, List<TargetFile> files) {
    List<Payload> accessed = new ArrayList<>(List.of(file.payload()));
    try {
      return TaskTemplates.expandPayload(
          task,
          spec,
          file.payload(),
          Map.of(
              "secret",
              name -> referencedPayload("secret", name, files, accessed),
              "config",
              name -> referencedPayload("config", name, files, accessed)));
    } catch (TemplateException e) {
      if (accessed.stream().anyMatch(each -> SecretDriverStatus.isFromDriver(task, each))) {
        throw new TemplateException(
            "the template of %s target %s cannot be expanded; the error might quote the value of a secret driver, and is not shown"
                .formatted(file.kind(), file.name()));
      }
      throw e;
    }
  }

  /** Returns the unexpanded payload that a template refers to, and adds it to {@code accessed}. */
  private static String referencedPayload(
      String kind, String name, List<TargetFile> files, List<Payload> accessed) {
    Payload payload =
        files.stream()
            .filter(each -> each.kind().equals(kind) && each.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new TemplateException(kind + " target " + name + " not found"))
            .payload();
    accessed.add(payload);
    return new String(Base64.getDecoder().decode(payload.base64()), StandardCharsets.UTF_8);
  }

  private static void writeFile(Path file, byte[] bytes, FileTarget target, Confinement confinement)
      throws IOException {
    try (AtomicFile next = AtomicFile.open(file, AtomicFile.PRIVATE)) {
      next.out().write(bytes);
      Path temporary = next.temporary();
      int uid = confinement.users().toHostId(parseId(target.uid()));
      int gid = confinement.groups().toHostId(parseId(target.gid()));
      if (!Objects.equals(Files.getAttribute(temporary, "unix:uid"), uid)
          || !Objects.equals(Files.getAttribute(temporary, "unix:gid"), gid)) {
        Files.setAttribute(temporary, "unix:gid", gid);
        Files.setAttribute(temporary, "unix:uid", uid);
      }
      Files.setAttribute(temporary, "unix:mode", (int) target.mode() & 07777);
      next.rename();
    }
  }

  private static int parseId(@Nullable String text) {
    String given = text == null ? "" : text;
    try {
      return Integer.parseInt(given);
    } catch (NumberFormatException e) { // with Docker's message
      throw new TemplateException("strconv.Atoi: parsing \"" + given + "\": invalid syntax");
    }
  }

  /** Whether the task uses secrets or configs and their files are missing. */
  boolean areMissing(AssignedTask task) {
    ContainerSpec spec = task.spec().containerSpec();
    return spec != null && !(isEmpty(spec.secrets()) && isEmpty(spec.configs())) && !existFor(task);
  }

  private static boolean isEmpty(@Nullable List<?> references) {
    return references == null || references.isEmpty();
  }

  boolean existFor(AssignedTask task) {
    return tmpfs.has(task.id().value());
  }

  /** Points the directory that a reused container mounts to the files of its new task. */
  void linkForReuse(AssignedTask task, String originalTaskId) {
    tmpfs.link(originalTaskId, task.id().value());
  }

  /** Deletes the files of a task whose container does not exist. */
  void delete(AssignedTask task) {
    tmpfs.delete(task.id().value());
  }

  private static List<TargetFile> files(AssignedTask task, ContainerSpec spec) {
    List<TargetFile> files = new ArrayList<>();
    List<SecretReference> secrets = spec.secrets();
    for (SecretReference each : secrets == null ? List.<SecretReference>of() : secrets) {
      add(files, task, "secret", each.secretId(), each.secretName(), each.file(), SECRETS);
    }
    List<ConfigReference> configs = spec.configs();
    for (ConfigReference each : configs == null ? List.<ConfigReference>of() : configs) {
      add(files, task, "config", each.configId(), each.configName(), each.file(), CONFIGS);
    }
    return files;
  }

  private static void add(
      List<TargetFile> files,
      AssignedTask task,
      String kind,
      @Nullable String id,
      @Nullable String name,
      @Nullable FileTarget file,
      Path directory) {
    if (file == null) {
      return; // used by the runtime only, such as a credential spec
    }
    Optional<Payload> payload =
        task.dependencies().payloads().stream()
            .filter(each -> each.object().equals(kind + "|" + id)) // as in secret|ID
            .findFirst();
    String target = Objects.requireNonNullElse(file.name(), "");
    files.add(
        new TargetFile(
            kind,
            target,
            payload.orElseThrow(() -> new TemplateException(kind + " not found: " + name)),
            file,
            directory.resolve(target)));
  }
}
