package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;

/** Whether autolock is on, so that managers need the unlock key after a restart. */
@DockerJson
public record EncryptionConfig(boolean autoLockManagers) {}
