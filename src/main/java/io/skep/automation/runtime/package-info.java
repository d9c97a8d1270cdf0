/** The leader's actors that carry out the plans of automation. */
@NullMarked
package io.skep.automation.runtime;

import org.jspecify.annotations.NullMarked;
