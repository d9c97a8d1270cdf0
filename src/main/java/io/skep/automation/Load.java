package io.skep.automation;

/**
 * The measured load of an autoscaled service. Values that were not requested are 0.
 *
 * @param cpu the mean over the sampled tasks, in percent of a core
 * @param memory the mean over the sampled tasks, in MiB
 * @param query the value of the PromQL query, which is a total over all tasks
 */
public record Load(double cpu, double memory, double query) {}
