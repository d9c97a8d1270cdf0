/** Measures the load of services, with the statistics of engines and with Prometheus. */
@NullMarked
package io.skep.automation.load;

import org.jspecify.annotations.NullMarked;
