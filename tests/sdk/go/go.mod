module konsul.io/tests/sdk

go 1.27.0

require konsul.io/sdk/go v0.0.0

// test_go.py drops this line and installs the module's zip instead.
replace konsul.io/sdk/go => ../../../sdk/go
