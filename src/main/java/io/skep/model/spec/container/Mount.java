package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import io.skep.model.spec.fault.SpecFaults;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A mount of a container: a host directory, a volume, a tmpfs or the like. */
@DockerJson
public record Mount(
    @Nullable String type,
    @Nullable String source,
    @Nullable String target,
    @OmitZero boolean readOnly,
    @Nullable String consistency,
    @Nullable BindOptions bindOptions,
    @Nullable VolumeOptions volumeOptions,
    @Nullable ImageOptions imageOptions,
    @Nullable TmpfsOptions tmpfsOptions,
    @Nullable ClusterOptions clusterOptions) {
  public static Mount bind(String source, String target, boolean readOnly) {
    return new Mount("bind", source, target, readOnly, null, null, null, null, null, null);
  }

  public Mount withSource(String other) {
    return new Mount(
        type,
        other,
        target,
        readOnly,
        consistency,
        bindOptions,
        volumeOptions,
        imageOptions,
        tmpfsOptions,
        clusterOptions);
  }

  /** Returns a copy of this volume mount with the labels that a newly created volume gets. */
  public Mount withVolumeLabels(Map<String, String> labels) {
    VolumeOptions old =
        Objects.requireNonNullElse(volumeOptions, new VolumeOptions(false, null, null, null));
    VolumeOptions options =
        new VolumeOptions(old.noCopy(), labels, old.subpath(), old.driverConfig());
    return new Mount(type, source, target, readOnly, consistency, null, options, null, null, null);
  }

  /** Returns the form that Swarm stores; a mount without a type is a bind mount. */
  Mount normalized() {
    return new Mount(
        SpecFaults.isEmpty(type) ? "bind" : SpecFaults.orEmpty(type).toLowerCase(Locale.ROOT),
        source,
        target,
        readOnly,
        consistency,
        bindOptions == null ? null : bindOptions.normalized(),
        volumeOptions,
        imageOptions,
        tmpfsOptions,
        clusterOptions);
  }

  /** Whether the container may write to a source that outlives it. */
  public boolean allowsWrites() {
    return !readOnly && !SpecFaults.isEmpty(source);
  }

  @JsonIgnore
  public boolean isImage() {
    return "image".equals(type);
  }

  public boolean mountsAnonymousVolume() {
    return "volume".equals(type) && SpecFaults.isEmpty(source);
  }

  /** Whether the source looks like a Unix socket, judging by its name. */
  public boolean hasSocketSource() {
    return SpecFaults.orEmpty(source).endsWith(".sock");
  }
}
