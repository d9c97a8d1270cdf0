package io.skep.entity.config;

import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;

/** Events of a config. */
public sealed interface ConfigEvent {
  /** The payload is the config's encrypted content; it is unreadable once the config is removed. */
  record ConfigCreated(PayloadSpec spec, SealedBytes payload) implements ConfigEvent {}

  /** The labels were changed. */
  record ConfigUpdated(PayloadSpec spec) implements ConfigEvent {}

  /** The config was removed; every manager destroys the key of its payload on this event. */
  record ConfigRemoved() implements ConfigEvent {}
}
