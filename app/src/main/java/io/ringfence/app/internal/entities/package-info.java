/** The commands that export, import, correct and erase entities. */
package io.ringfence.app.internal.entities;
