package sampo.cli.output;

/// A command whose answer has a table. The others refuse `-w table` before they send a request.
public interface Tabular {}
