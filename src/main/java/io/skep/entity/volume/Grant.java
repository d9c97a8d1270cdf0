package io.skep.entity.volume;

import io.skep.model.TaskId;

/**
 * The right of a task to use a cluster volume, until its node confirms that the container has
 * stopped or the volume is detached from it. The name is that of the task's slot, as {@code db.1}.
 */
public record Grant(TaskId task, String name, boolean writes) {}
