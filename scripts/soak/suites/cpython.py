"""cpython.py MODULE [TEST…]: runs some of CPython's own tests, and reports each in JSON. Without tests, lists them."""
import json, os, sys, tempfile, unittest

os.chdir(tempfile.gettempdir())
from test import support

# Leaves out the tests that need much time or space.
support.use_resources = ["network"]
support.verbose = 0


def report(**fields):
    print("\nREPORT", json.dumps(fields), file=sys.__stdout__, flush=True)


def name_of(test):
    return test.id().removeprefix(module + ".")


def flatten(suite):
    for test in suite:
        yield from flatten(test) if isinstance(test, unittest.TestSuite) else [test]


class Reporter(unittest.TestResult):
    def startTest(self, test):
        self.errors, self.failures, self.skipped = [], [], []
        report(test=name_of(test))

    def stopTest(self, test):
        problems = self.errors + self.failures
        state = "fail" if problems else "skip" if self.skipped else "pass"
        details = "\n".join(text for _, text in problems or self.skipped)
        report(test=name_of(test), result={"state": state, "details": details})


if __name__ == "__main__":
    module, selected = "test." + sys.argv[1], set(sys.argv[2:])
    tests = {name_of(test): test for test in flatten(unittest.defaultTestLoader.loadTestsFromName(module))}
    if selected:
        unittest.TestSuite(test for name, test in tests.items() if name in selected).run(Reporter())
    else:
        print(*tests, sep="\n")
