# Included by the Makefile: names of earlier releases. `make help` does not list them.

.PHONY: stories short-stories
stories: scenarios
short-stories: short-scenarios

SCENARIOS := $(or $(SCENARIOS),$(STORIES))
SCENARIOS_AT_ONCE := $(or $(SCENARIOS_AT_ONCE),$(STORIES_AT_ONCE))
