"""Node code: textbook protocols, each one class that is checked, proved and run."""
