/**
 * The process that measures one system: it starts three servers, loads them, and stops them. Its
 * class path is that system's, so it needs nothing beyond the JDK and HdrHistogram.
 */
package io.ringfence.benchmarks.load;
