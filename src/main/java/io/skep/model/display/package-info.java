/** How the values of users are shown to people: without credentials, and as plain text. */
@NullMarked
package io.skep.model.display;

import org.jspecify.annotations.NullMarked;
