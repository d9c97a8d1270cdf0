/** The protocol between managers and agents (the part of each daemon that runs tasks). */
@NullMarked
package io.skep.protocol;

import org.jspecify.annotations.NullMarked;
