package io.skep.agent.engine;

/**
 * A container's CPU and memory usage, as {@code docker stats} counts it.
 *
 * @param cpuNanos the CPU time since the container started
 * @param memoryBytes the memory in use, excluding inactive page cache
 * @param fromEngineApi whether the sample came from the engine's API, which should be polled less
 *     often
 */
public record ContainerUsage(long cpuNanos, long memoryBytes, boolean fromEngineApi) {}
