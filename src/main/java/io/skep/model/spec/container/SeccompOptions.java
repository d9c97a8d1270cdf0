package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** Seccomp mode and, for `custom`, the base64 profile. */
@DockerJson
public record SeccompOptions(@Nullable String mode, @Nullable String profile) {}
