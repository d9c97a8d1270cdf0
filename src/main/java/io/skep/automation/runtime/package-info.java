/** The leader's actors that run the autoscaler and the image tracker. */
@NullMarked
package io.skep.automation.runtime;

import org.jspecify.annotations.NullMarked;
