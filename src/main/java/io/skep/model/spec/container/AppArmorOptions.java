package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** AppArmor mode: default or disabled. */
@DockerJson
public record AppArmorOptions(@Nullable String mode) {}
