package io.skep.agent.engine;

/**
 * What a container uses, as {@code docker stats} counts it.
 *
 * @param cpuNanos the processor time since its start
 * @param memoryBytes without inactive files
 * @param costly whether the engine had to be asked, which should be done less often
 */
public record ContainerUsage(long cpuNanos, long memoryBytes, boolean costly) {}
