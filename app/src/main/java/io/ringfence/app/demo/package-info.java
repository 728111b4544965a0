/** Writes class data sharing archives, by running a small group on this machine. */
package io.ringfence.app.demo;
