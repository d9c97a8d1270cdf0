/**
 * The stacks of {@code multi-jvm-tests/stacks} on Docker Swarm and on Skep: a {@code Trial} puts
 * them through the steps and records facts, and a {@code Verdict} compares the facts of two trials.
 * A {@code ProjectTrial} does the same for the Compose projects of {@code
 * multi-jvm-tests/projects}, under Docker Compose and under Skep.
 */
@NullMarked
package io.skep.multijvm.stacks;

import org.jspecify.annotations.NullMarked;
