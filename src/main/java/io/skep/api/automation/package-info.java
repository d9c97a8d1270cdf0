/** Updates services as their labels ask: by the clock, by their registry, by their load. */
@NullMarked
package io.skep.api.automation;

import org.jspecify.annotations.NullMarked;
