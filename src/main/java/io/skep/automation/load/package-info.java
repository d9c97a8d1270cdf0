/** Measures the load of services, from Docker's container statistics and from Prometheus. */
@NullMarked
package io.skep.automation.load;

import org.jspecify.annotations.NullMarked;
