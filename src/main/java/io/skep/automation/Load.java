package io.skep.automation;

/**
 * The answer to a {@link LoadQuestion}. What was not asked for is 0.
 *
 * @param cpu the mean of the sample, in percent of a core
 * @param memory the mean of the sample, in MiB
 * @param query the value of the query, which is that of all tasks together
 */
public record Load(double cpu, double memory, double query) {}
