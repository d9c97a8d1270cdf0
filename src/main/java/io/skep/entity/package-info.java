/** The generic event-sourced entity, which decides on commands, stores events and replies. */
@NullMarked
package io.skep.entity;

import org.jspecify.annotations.NullMarked;
