module konsul.io/tests/namespaces

go 1.27.0
