package simulation;

/// One simulation under one seed.
interface Run {

  Report run();
}
