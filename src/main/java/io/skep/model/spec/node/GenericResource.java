package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** One generic resource, named or discrete. */
@DockerJson
public record GenericResource(
    @Nullable NamedResource namedResourceSpec, @Nullable DiscreteResource discreteResourceSpec) {}
